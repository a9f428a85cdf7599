"""Define the node, network and process faults, which many services can have, and list the faults of a target."""

from collections.abc import Callable
from importlib import import_module
from types import ModuleType

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.control.faults import (
    INVALID_CONFIG,
    NO_POWER,
    RESTART,
    SERVICE_DOWN_ALERTS,
    Fault,
    Request,
    Victim,
    full_disk_fault,
)
from cluster_cli.operations.drills.expired_certificate import expired_files

KEEP_RUNNING = ("ssh", "sshd", "cluster-firewall")  # not frozen, so that the control machine can reach the node
METRICS_UNIT = "cluster-metrics"  # the unit that reports when certificates expire
VRRP = 112  # the IP protocol number of VRRP (RFC 5798)
LOST_PERCENT, DELAY_MS = 20, 100  # for the faults packets-lost and network-slow


def freezable_units(victim: Victim) -> list[str]:
    """Return the units of all services on a node, except those that must keep running."""
    return [unit for unit in victim.host.units if unit not in KEEP_RUNNING]


def process_fault(name: str, description: str, fault: str, alerts: tuple[str, ...] = ()) -> Fault:
    """Return a fault that affects only the service's systemd unit. `fault` is "kill", "stop" or "freeze"."""
    return Fault(
        name,
        f"{{unit}} on {{node}} {description}",
        lambda victim: {"fault": fault, "units": [victim.target.unit]},
        applies=lambda target: target.unit,
        only_this_service=True,
        alerts=alerts,
    )


def cut_one_way(hook: str) -> Callable[[Victim], Request]:
    """Return a function that builds the request to drop packets between a node and the other nodes.

    `hook` is the direction: "input" or "output".
    """
    return lambda victim: {"fault": "cut", "hooks": [hook], "from": victim.addresses(victim.other_nodes)}


def cut_link(victim: Victim) -> Request:
    """Return the request to drop the packets between a node and one other node of its service."""
    peer = next(node for node in victim.target.nodes if node != victim.host.name)
    return {"fault": "cut", "from": victim.addresses([peer])}


def cut_servers(victim: Victim) -> Request:
    """Return the request to cut a load balancer node off from all nodes except that balancer's other nodes."""
    return {"fault": "cut", "from": victim.addresses(set(victim.other_nodes) - set(victim.target.nodes))}


def break_configuration(victim: Victim) -> Request:
    """Return the request to restart a server with an invalid configuration."""
    unit, file = victim.target.unit, victim.target.configuration
    return {"fault": "replace", "files": {file: INVALID_CONFIG}, "units": [unit], "then": RESTART + [unit]}


def expire_certificate(victim: Victim) -> Request:
    """Return the request to restart a server with an expired certificate."""
    unit, files = victim.target.unit, expired_files(victim.workspace, victim.host, victim.target.certificate)
    readers = [METRICS_UNIT] if METRICS_UNIT in victim.host.units else []
    return {"fault": "replace", "files": files, "units": [unit], "then": RESTART + [unit], "readers": readers}


NODE_DOWN_ALERTS = ("NodeDown",)
OUTAGES = (
    Fault(
        "node-killed",
        "{node} loses power, and starts again",
        lambda _: {"fault": NO_POWER},
        alerts=NODE_DOWN_ALERTS,
    ),
    Fault(
        "two-nodes-killed",
        "{node} loses power, and then so does the node that took over",
        lambda _: {"fault": NO_POWER},
        nodes=2,
        alerts=NODE_DOWN_ALERTS,
    ),
    Fault(
        "all-nodes-killed",
        "all nodes of the service lose power",
        lambda _: {"fault": NO_POWER},
        needs_force="the service is down until its nodes have restarted",
        nodes=0,
        alerts=NODE_DOWN_ALERTS,
    ),
    Fault(
        "node-frozen",
        "all services of {node} hang",
        lambda victim: {"fault": "freeze", "units": freezable_units(victim)},
        alerts=(*NODE_DOWN_ALERTS, *SERVICE_DOWN_ALERTS),
    ),
    Fault("node-cut-off", "{node} loses its network", lambda _: {"fault": "cut"}, alerts=NODE_DOWN_ALERTS),
    Fault("node-deaf", "{node} receives nothing from the other nodes", cut_one_way("input")),
    Fault("node-mute", "{node} cannot send to the other nodes", cut_one_way("output")),
    Fault(
        "link-cut",
        "{node} loses its link to one of the service's other nodes",
        cut_link,
        applies=lambda target: target.relays_messages,
    ),
    Fault(
        "servers-cut-off",
        "{node} is cut off from all nodes except the other load balancers",
        cut_servers,
        applies=lambda target: target.balancer and target.port,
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
    process_fault("process-stopped", "is stopped", "stop", SERVICE_DOWN_ALERTS),
    process_fault("process-frozen", "hangs", "freeze"),
)
IMPAIRMENTS = (
    Fault(
        "configuration-broken",
        "{unit} on {node} is restarted with a broken configuration",
        break_configuration,
        applies=lambda target: target.configuration,
        only_this_service=True,
        alerts=SERVICE_DOWN_ALERTS,
    ),
    Fault(
        "certificate-expired",
        "the certificate of {unit} on {node} expires",
        expire_certificate,
        applies=lambda target: target.certificate,
        needs_force="clients reject the certificate until it is renewed",
        only_this_service=True,
        alerts=("CertificateAlmostExpired", "FrontendCertificateEnds"),
        alert_delay=5,
    ),
    full_disk_fault(
        "the disk of {unit} on {node} is full",
        lambda victim: {"fault": "fill", "path": victim.target.data},
        applies=lambda target: target.data,
    ),
    Fault(
        "clock-wrong",
        "the clock of {node} is wrong by an hour",
        lambda _: {"fault": "clock"},
        needs_kernel="the containers of a lab share the clock of this machine",
        needs_force="rows get wrong timestamps, and jobs due in the next hour start immediately",
        alerts=("ClockOff",),
    ),
    Fault(
        "packets-lost",
        f"{{node}} loses {LOST_PERCENT} % of all packets",
        lambda _: {"fault": "lose", "percent": LOST_PERCENT},
    ),
    Fault(
        "network-slow",
        f"{{node}} sends each packet {DELAY_MS} ms late",
        lambda _: {"fault": "delay", "milliseconds": DELAY_MS},
    ),
)


def own_code(target: DrillTarget) -> ModuleType | None:
    """Return the module with the faults and checks that only this target's service has; None if there is none."""
    return import_module(f"cluster_cli.control.{target.control}") if target.control else None


def faults_of(target: DrillTarget) -> list[Fault]:
    """Return the faults that a target can have."""
    own = getattr(own_code(target), "FAULTS", ())
    faults = own if target.only_node else (*OUTAGES, *own, *IMPAIRMENTS)
    return [
        fault
        for fault in faults
        if fault.nodes <= len(target.nodes)
        and (fault.affects_process or not target.only_process)
        and fault.applies(target)
    ]
