"""Find services in use that a run would replace or shut off, and how to keep each of them."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.host import Host
from cluster_cli.operations.existing.on_node.services import CONFIGS
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.inventory import Inventory
from cluster_cli.topology.model import Topology

# Ports of Debian's default installation and of clients. Closing them affects no service.
UNUSED_PORTS = {("udp", port) for port in (68, 111, 123, 323, 546, 5353, 5355)} | {("tcp", 111), ("tcp", 5355)}
DATABASES = ("mariadbd", "mysqld")
DATABASE_ROLES = {"galera", "replication", "group_replication", "standby", "spare", "backup"}  # see databases.py
# before these programs are configured, any other service on their ports is stopped
NEED_PORTS = ("haproxy", "nginx", "apache2")
TIME_SERVERS = ("chrony", "ntpsec", "ntp", "openntpd", "systemd-timesyncd")


@dataclass(frozen=True)
class Replaced:
    """A service that the cluster would replace or shut off.

    Attributes:
        stage: The stage of `cluster up` that would do so.
        consequence: A sentence for the user that says what would happen.
        keep: Advice on how to keep the service.
        ports: The affected ports.
        files: The configuration files that would no longer be used.
        asks: Whether the user's consent is needed.
        stop_for_port: The systemd unit to stop, and the configuration file of the service that needs its port.
            None if no other service needs the port.
        protocol: The protocol of `ports`: "tcp" or "udp".
    """

    node: str
    service: str
    stage: str
    consequence: str
    keep: str
    ports: tuple[int, ...] = ()
    files: tuple[str, ...] = ()
    asks: bool = True
    stop_for_port: tuple[str, str] | None = None
    protocol: str = "tcp"

    @property
    def key(self) -> str:
        """The id that records the consent on the node."""
        return " ".join([self.stage, self.service, *map(str, self.ports), *self.files])

    def __str__(self) -> str:
        return f"{self.node}: {self.consequence}\n    to keep it: {self.keep}"

    def document(self) -> dict[str, Any]:
        """Return the entry of `plan -o json`."""
        entry = asdict(self)
        del entry["stop_for_port"], entry["protocol"]
        return entry


def replaced(
    topology: Topology, inventory: Inventory, answers: Mapping[str, Mapping[str, Any]], stages: Collection[str]
) -> Iterator[Replaced]:
    """Yield what these stages would replace, except what the user accepted in an earlier run.

    Args:
        answers: The output of on_node/services.py by node.
        stages: The names of the stages that will run.
    """
    for node, answer in answers.items():
        host = inventory.host(node)
        for service in replaced_on_node(topology, host, answer):
            if service.stage in stages and service.key not in answer["accepted"]:
                yield service


def replaced_on_node(topology: Topology, host: Host, answer: Mapping[str, Any]) -> Iterator[Replaced]:
    """Yield everything that would be replaced on one node."""
    software = software_of(topology, host.name)
    yield from replaced_configs(topology, host, answer, software)
    yield from replaced_time(host, answer)
    others = [each for each in answer["sockets"] if each["unit"] not in software]
    taken = list(taken_ports(topology, host.name, others))
    yield from taken
    if host.vars.get("firewall_enabled") and not answer["filtered"]:
        reported = {(each.service, port) for each in taken for port in each.ports}
        yield from closed_ports(host, [each for each in others if (name_of(each), each["port"]) not in reported])
        if answer["units"].get("keepalived") and "keepalived" not in software:
            yield blocked_vrrp(host.name)
        yield from other_firewalls(host.name, answer["firewalls"])
    for name in answer["passwords"]:
        yield Replaced(
            host.name,
            "ssh",
            "ssh_trust",
            f"{name} can no longer log in over SSH, because {name} has a password and no key",
            f"add a key to ~{name}/.ssh/authorized_keys",
        )


def software_of(topology: Topology, node: str) -> dict[str, str]:
    """Return the units that the cluster configures on a node, with their stages. Time services are left out."""
    cluster = cluster_of(topology)
    return {
        unit: service.name
        for service in cluster.services
        for role in service.on_node(cluster, node)
        for unit in role.units
        if unit in CONFIGS and unit not in TIME_SERVERS
    }


def replaced_configs(
    topology: Topology, host: Host, answer: Mapping[str, Any], software: Mapping[str, str]
) -> Iterator[Replaced]:
    """Yield services whose configuration the cluster replaces."""
    for unit, stage in software.items():
        config, sites = answer["configs"].get(unit), answer["sites"].get(unit, ())
        if unit not in answer["units"] or not (config or sites):
            continue
        ports = tuple(sorted({each["port"] for each in answer["sockets"] if each["unit"] == unit}))
        files = (*([config] if config else []), *sites)
        yield Replaced(
            host.name,
            unit,
            stage,
            f"{unit} no longer uses {', '.join(files)}{serving(ports)}, because the cluster configures {unit}",
            how_to_declare(topology, host.name, unit),
            ports,
            files,
        )


def serving(ports: Collection[int]) -> str:
    """Return the ports of a service as part of a sentence."""
    return f" (port {', '.join(map(str, ports))})" if ports else ""


def how_to_declare(topology: Topology, node: str, unit: str) -> str:
    """Return advice on which topology field can take over what a service does now."""
    balancers = [name for name, each in topology.load_balancers.items() if node in each.nodes]
    sites = [name for name, each in topology.web.items() if node in each.nodes]
    if unit == "keepalived" and balancers:
        return f"add its addresses to `load_balancers.{balancers[0]}.virtual_ips`"
    if unit in ("nginx", "apache2") and sites:
        return f"set its pages as `site`, or its application as `upstream`, in `web.{sites[0]}` or another entry"
    if balancers:
        return f"declare what it serves in `load_balancers.{balancers[0]}.frontends` and `backends`"
    return f"take {node} out of the section that configures {unit}"


def replaced_time(host: Host, answer: Mapping[str, Any]) -> Iterator[Replaced]:
    """Yield time services with custom settings, which chrony replaces."""
    if "ntp" not in host.groups:
        return
    for unit in TIME_SERVERS:
        config = answer["configs"].get(unit)
        if unit in answer["units"] and (config or unit in ("ntp", "openntpd")):
            used = f" with {config}" if config else ""
            yield Replaced(
                host.name,
                unit,
                "ntp",
                f"{unit}{used} no longer sets the clock, because the cluster configures chrony",
                "add its servers to `time.upstream`",
                files=(config,) if config else (),
                asks=False,
            )


def taken_ports(topology: Topology, node: str, others: list[dict[str, Any]]) -> Iterator[Replaced]:
    """Yield services on a port that a load balancer or web server of the cluster needs."""
    needed = {
        (each.protocol, each.port): each
        for each in cluster_of(topology).listeners_by_node().get(node, ())
        if each.is_managed
    }
    for each in others:
        listener = needed.get((each["protocol"], each["port"]))
        if listener and listener.process in NEED_PORTS and each["unit"] and collide(each, listener):
            name, port = name_of(each), each["port"]
            yield Replaced(
                node,
                name,
                "web" if listener.path[0] == "web" else "load_balancer",
                f"{name} is stopped, because {listener.description} needs port {port}",
                f"let {name} use another port, and open it in `firewall.open`",
                (port,),
                stop_for_port=(f"{each['unit']}.service", CONFIGS[listener.process]),
            )


def collide(socket: Mapping[str, Any], listener: Listener) -> bool:
    """Return whether a program's socket prevents the cluster's service from listening."""
    return listener.address is None or socket["address"] in ("", str(listener.address))


def closed_ports(host: Host, others: list[dict[str, Any]]) -> Iterator[Replaced]:
    """Yield services on ports that the firewall would close."""
    opened = {(rule["protocol"], rule["port"]) for rule in host.vars["firewall_rules"]}
    for each in {(each["protocol"], each["port"]): each for each in others}.values():
        port, name = (each["protocol"], each["port"]), name_of(each)
        if port in opened | UNUSED_PORTS or (each["process"] in DATABASES and DATABASE_ROLES & {*host.groups}):
            continue
        opening = f"port: {each['port']}{', protocol: udp' if each['protocol'] == 'udp' else ''}"
        yield Replaced(
            host.name,
            name,
            "firewall",
            f"{name} can no longer be reached on port {each['port']}, because the firewall closes it",
            f"add to the topology: `firewall: {{open: [{{{opening}, nodes: [{host.name}]}}]}}`",
            (each["port"],),
            protocol=each["protocol"],
        )


def blocked_vrrp(node: str) -> Replaced:
    """Return the entry for a keepalived that the cluster does not configure. VRRP has no port."""
    return Replaced(
        node,
        "keepalived",
        "firewall",
        "keepalived takes its virtual IPs even while another machine holds them, because the firewall drops VRRP",
        "add its addresses to `virtual_ips` of a load balancer, or set `firewall: {enabled: false}`",
    )


def name_of(socket: Mapping[str, Any]) -> str:
    """Return the name of a service: its unit or program. NFS and WireGuard have neither."""
    return str(socket["unit"] or socket["process"] or "a server in the kernel")


def other_firewalls(node: str, tables: Collection[str]) -> Iterator[Replaced]:
    """Yield a notice for each nftables table of another firewall. Such a table stays active."""
    for table in tables:
        yield Replaced(
            node,
            "nftables",
            "firewall",
            f"nftables table {table} stays active; packets that it drops do not reach the cluster's services",
            "let it accept the ports of the topology, or disable that firewall",
            asks=False,
        )
