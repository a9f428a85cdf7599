"""The faults of drills. Each fault has a request that tells a program on the node how to inject it."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.operations.drills.expired_certificate import expired_files
from cluster_cli.operations.drills.web_clients import root_certificate
from cluster_cli.render.workspace import Workspace

Request = Mapping[str, Any]
KEEP_RUNNING = ("ssh", "cluster-firewall")  # not frozen, so that the control machine can still reach the node
READERS = ("cluster-backup-source",)  # units that read the files of a database server
METRICS = "cluster-metrics"  # the unit that reports when certificates expire
DISK_FULL = "disk-full"
NO_POWER = "power"  # in a lab, the container engine injects this fault
VRRP = 112  # its IP protocol number (RFC 5798)
LOST_PERCENT, DELAY = 20, 100  # share of lost packets, and delay in milliseconds
# --no-block, because a starting database server could wait for its peers for longer than the fault lasts
RESTART = ["systemctl", "restart", "--no-block"]
NONSENSE = "this line is no valid configuration {\n"
UNKNOWN_ACCESS_KEY = "[default]\naws_access_key_id = cluster-drill\naws_secret_access_key = cluster-drill\n"


@dataclass(frozen=True)
class Victim:
    """The service and the node on which a fault is injected."""

    target: DrillTarget
    host: Host
    workspace: Workspace

    @property
    def other_nodes(self) -> list[str]:
        """Return the names of all other nodes of the cluster."""
        return [host.name for host in self.workspace.inventory.hosts if host.name != self.host.name]

    def addresses(self, nodes: Collection[str]) -> list[str]:
        """Return all addresses of these nodes."""
        hosts = (host for host in self.workspace.inventory.hosts if host.name in nodes)
        return sorted({address for host in hosts for address in (host.address, *host.addresses.values())})


@dataclass(frozen=True)
class Fault:
    """A kind of fault.

    Attributes:
        name: The last part of the drill's name.
        what: A description for the user, with the placeholders {node} and {unit}.
        request: A function that returns the request for the program that injects the fault on the node.
        applies: A function that returns whether a service can have this fault.
        not_in_lab: The reason why a container cannot have this fault, or "" if it can.
        needs_force: The reason why the fault needs --force, or "" if it does not. Such a fault either interrupts
            clients for as long as it lasts, or harms data.
        nodes: How many nodes fail, one after the other, and then stay down together. 0 means all nodes at once.
        only_this_service: Whether the node's other services keep working.
        fails_job: Whether the service's job must report an error during the fault.
        repeats_job: Whether the service's job is run again after the fault. The drill fails if that run fails.
        needs_copy: Whether the node must copy all data from another node before the fault ends. Such a fault
            needs a healthy cluster, even with --force.
        alerts: The expected alerts. If the fault lasts long enough, at least one must be pending or firing.
        alert_delay: The seconds until the metrics of the node show the fault.
    """

    name: str
    what: str
    request: Callable[[Victim], Request]
    applies: Callable[[DrillTarget], object] = lambda _: True
    not_in_lab: str = ""
    needs_force: str = ""
    nodes: int = 1
    only_this_service: bool = False
    fails_job: bool = False
    repeats_job: bool = False
    needs_copy: bool = False
    alerts: tuple[str, ...] = ()
    alert_delay: int = 0

    @property
    def hits_process(self) -> bool:
        """Whether the fault concerns the service's process or its files, and not the node or its network."""
        return self.only_this_service or self.name == DISK_FULL


def units(victim: Victim) -> list[str]:
    """Return the units of all services of a node."""
    return [unit for unit in victim.host.units if unit not in KEEP_RUNNING]


def process_fault(name: str, what: str, fault: str, alerts: tuple[str, ...] = ()) -> Fault:
    """Return a fault that affects only the service's systemd unit. `fault` is the name in the request."""
    return Fault(
        name,
        f"{{unit}} on {{node}} {what}",
        lambda victim: {"fault": fault, "units": [victim.target.unit]},
        applies=lambda target: target.unit,
        only_this_service=True,
        alerts=alerts,
    )


def one_way(hook: str) -> Callable[[Victim], Request]:
    """Return a function that builds the request to drop packets between a node and the other nodes.

    `hook` is the direction: "input" or "output".
    """
    return lambda victim: {"fault": "cut", "hooks": [hook], "from": victim.addresses(victim.other_nodes)}


def cut_link(victim: Victim) -> Request:
    """Return the request to drop the packets between a node and one other node of its service."""
    peer = next(node for node in victim.target.nodes if node != victim.host.name)
    return {"fault": "cut", "from": victim.addresses([peer])}


def cut_servers(victim: Victim) -> Request:
    """Return the request to drop the packets between a load balancer and all other kinds of nodes."""
    return {"fault": "cut", "from": victim.addresses(set(victim.other_nodes) - set(victim.target.nodes))}


def broken_configuration(victim: Victim) -> Request:
    """Return the request for a configuration that the server refuses when it is restarted."""
    unit, file = victim.target.unit, victim.target.configuration
    return {"fault": "replace", "files": {file: NONSENSE}, "units": [unit], "then": RESTART + [unit]}


def expired_certificate(victim: Victim) -> Request:
    """Return the request for a certificate that was not renewed in time."""
    unit, files = victim.target.unit, expired_files(victim.workspace, victim.host, victim.target.certificate)
    readers = [METRICS] if METRICS in victim.host.units else []
    return {"fault": "replace", "files": files, "units": [unit], "then": RESTART + [unit], "readers": readers}


def empty_disk(victim: Victim) -> Request:
    """Return the request for a server that starts without its data."""
    readers = [unit for unit in READERS if unit in victim.host.units]
    return {"fault": "empty", "path": victim.target.data, "units": [victim.target.unit], "readers": readers}


def backup_fault(
    name: str,
    what: str,
    file: Callable[[Victim], str],
    applies: Callable[[DrillTarget], object],
    text: Callable[[Victim], str] = lambda _: NONSENSE,
) -> Fault:
    """Return a fault in which one backup sees the wrong content in a file, or an empty directory."""

    def request(victim: Victim) -> Request:
        return {"fault": "wrong-file", "path": file(victim), "text": text(victim), "units": [victim.target.job]}

    return Fault(
        name,
        what,
        request,
        applies,
        only_this_service=True,
        fails_job=True,
        repeats_job=True,
        alerts=("BackupFailed", "FilesFailed"),
    )


def has_repository(target: DrillTarget) -> bool:
    """Return whether each node of a service keeps its repository on its own disk."""
    return set(target.repository) == set(target.nodes)


SILENT = ("NodeDown",)
STOPPED = ("ServiceDown", "BalancerDown", "DatabaseServerDown", "CacheServerDown")
FAULTS = (
    Fault("node-killed", "{node} loses power, and starts again", lambda _: {"fault": NO_POWER}, alerts=SILENT),
    Fault(
        "two-nodes-killed",
        "{node} loses power, and then so does the node that took over",
        lambda _: {"fault": NO_POWER},
        nodes=2,
        alerts=SILENT,
    ),
    Fault(
        "all-nodes-killed",
        "all nodes of the service lose power",
        lambda _: {"fault": NO_POWER},
        needs_force="the service is down until its nodes have restarted",
        nodes=0,
        alerts=SILENT,
    ),
    Fault(
        "node-frozen",
        "all services of {node} hang",
        lambda victim: {"fault": "freeze", "units": units(victim)},
        alerts=(*SILENT, *STOPPED),
    ),
    Fault("node-cut-off", "{node} loses its network", lambda _: {"fault": "cut"}, alerts=SILENT),
    Fault("node-deaf", "{node} receives nothing from the other nodes", one_way("input")),
    Fault("node-mute", "{node} cannot send to the other nodes", one_way("output")),
    Fault(
        "link-cut",
        "{node} cannot reach one other node of the service",
        cut_link,
        applies=lambda target: target.relays_messages,
    ),
    Fault(
        "servers-cut-off",
        "{node} reaches no nodes except the other load balancers",
        cut_servers,
        applies=lambda target: target.kind == "load-balancer",
        needs_force="clients get errors for at least 6 s with haproxy, and during the whole fault with nginx",
    ),
    Fault(
        "port-blocked",
        "the port of {unit} on {node} is blocked",
        lambda victim: {"fault": "cut", "port": victim.target.port},
        applies=lambda target: target.port,
        only_this_service=True,
    ),
    Fault(
        "split-brain",
        "{node} exchanges no VRRP packets, so two nodes hold the address",
        lambda _: {"fault": "cut", "protocol": VRRP},
        applies=lambda target: target.unit == "keepalived",
        only_this_service=True,
        alerts=("VirtualIpHeldTwice",),
        alert_delay=3,
    ),
    process_fault("process-killed", "crashes", "kill"),
    process_fault("process-stopped", "is stopped", "stop", STOPPED),
    process_fault("process-frozen", "hangs", "freeze"),
    Fault(
        "backup-killed",
        "a backup on {node} is killed, and then repeated",
        lambda victim: {"fault": "interrupt", "units": [victim.target.job]},
        applies=lambda target: target.job,
        only_this_service=True,
        repeats_job=True,
    ),
    backup_fault(
        "repository-damaged",
        "a backup on {node} finds a damaged repository, and is then repeated",
        lambda victim: f"{victim.target.repository[victim.host.name]}/config",
        applies=has_repository,
    ),
    backup_fault(
        "repository-missing",
        "a backup on {node} finds its repository unmounted, and is then repeated",
        lambda victim: victim.target.repository[victim.host.name],
        applies=has_repository,
    ),
    backup_fault(
        "key-wrong",
        "a backup on {node} gets the wrong key, and is then repeated",
        lambda victim: victim.target.key,
        applies=lambda target: target.key,
    ),
    backup_fault(
        "bucket-key-wrong",
        "a backup on {node} uses an unknown access key for its bucket, and is then repeated",
        lambda victim: victim.target.bucket_key,
        applies=lambda target: target.bucket_key,
        text=lambda _: UNKNOWN_ACCESS_KEY,
    ),
    backup_fault(
        "bucket-untrusted",
        "a backup on {node} does not trust the certificate of its bucket, and is then repeated",
        lambda victim: victim.target.bucket_authority,
        applies=lambda target: target.bucket_authority,
        text=lambda victim: root_certificate(victim.workspace),
    ),
    Fault(
        "data-lost",
        "{unit} on {node} starts without its data, and later with outdated data",
        empty_disk,
        applies=lambda target: target.copies_data,
        needs_force="the node copies all data from another node into its memory",
        only_this_service=True,
        needs_copy=True,
    ),
    Fault(
        "configuration-broken",
        "{unit} on {node} is restarted with a broken configuration",
        broken_configuration,
        applies=lambda target: target.configuration,
        only_this_service=True,
        alerts=STOPPED,
    ),
    Fault(
        "certificate-expired",
        "the certificate of {unit} on {node} expires",
        expired_certificate,
        applies=lambda target: target.certificate,
        needs_force="clients reject the certificate until it is renewed",
        only_this_service=True,
        alerts=("CertificateAlmostExpired", "FrontendCertificateEnds"),
        alert_delay=5,
    ),
    Fault(
        DISK_FULL,
        "the disk of {unit} on {node} is full",
        lambda victim: {"fault": "fill", "path": victim.target.data},
        applies=lambda target: target.data,
        not_in_lab="the containers of a lab share the disk of this machine",
        needs_force="other programs cannot write to this disk either, and may damage their files",
        alerts=("DiskFull",),
    ),
    Fault(
        "clock-wrong",
        "the clock of {node} is wrong by an hour",
        lambda _: {"fault": "clock"},
        not_in_lab="the containers of a lab share the clock of this machine",
        needs_force="rows get a wrong time, and the jobs of the next hour start at once",
        alerts=("ClockOff",),
    ),
    Fault(
        "packets-lost",
        f"{{node}} loses {LOST_PERCENT} % of all packets",
        lambda _: {"fault": "lose", "percent": LOST_PERCENT},
    ),
    Fault(
        "network-slow",
        f"{{node}} sends each packet {DELAY} ms late",
        lambda _: {"fault": "delay", "milliseconds": DELAY},
    ),
)
