"""All faults of drills. Those of nodes, networks and processes are defined here."""

from collections.abc import Callable

from cluster_cli.operations.drills.backup_faults import BACKUP_FAULTS
from cluster_cli.operations.drills.database_faults import DATABASE_FAULTS
from cluster_cli.operations.drills.expired_certificate import expired_files
from cluster_cli.operations.drills.fault import (
    NO_POWER,
    NONSENSE,
    RESTART,
    STOPPED,
    Fault,
    Request,
    Victim,
    full_disk,
)
from cluster_cli.operations.drills.hanging_commits import HANGING_COMMITS
from cluster_cli.operations.drills.log_faults import LOG_FAULTS

KEEP_RUNNING = ("ssh", "cluster-firewall")  # not frozen, so that the control machine can still reach the node
METRICS = "cluster-metrics"  # the unit that reports when certificates expire
VRRP = 112  # its IP protocol number (RFC 5798)
LOST_PERCENT, DELAY = 20, 100  # share of lost packets, and delay in milliseconds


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


SILENT = ("NodeDown",)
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
    *BACKUP_FAULTS,
    *DATABASE_FAULTS,
    HANGING_COMMITS,
    *LOG_FAULTS,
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
    full_disk(
        "the disk of {unit} on {node} is full",
        lambda victim: {"fault": "fill", "path": victim.target.data},
        applies=lambda target: target.data,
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
