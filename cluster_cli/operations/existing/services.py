"""Find services in use that a run would replace, stop or block, and advise how to keep each of them."""

from collections.abc import Collection, Iterator, Mapping
from functools import partial
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.host import Host
from cluster_cli.operations.existing.data_advice import data_advice
from cluster_cli.operations.existing.replaced import UNUSED_PORTS, ReplacedService
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.inventory import Inventory
from cluster_cli.topology.model import Topology
from cluster_node.sent.existing.services import CONFIGS

DATABASE_PROCESSES = ("mariadbd", "mysqld")
# On nodes with these roles, the port of an existing database server is not reported here, because databases.py
# checks that server.
DATABASE_ROLES = {"galera", "replication", "group_replication", "standby", "spare", "backup"}
# Before `cluster` configures one of these programs, it stops any other service that uses the program's ports.
PORT_CLAIMING_PROGRAMS = ("haproxy", "nginx", "apache2", "httpd")
# These servers store no data. They are in use only if somebody has configured them.
STATELESS = {*PORT_CLAIMING_PROGRAMS, "keepalived"}
DOCKER_UNIT = "docker"
DOCKER_PROXY = "docker-proxy"  # holds a port that a container publishes
TIME_SERVERS = ("chrony", "chronyd", "ntpsec", "ntp", "openntpd", "systemd-timesyncd")


def replaced(
    topology: Topology, inventory: Inventory, reports: Mapping[str, Mapping[str, Any]], stages: Collection[str]
) -> Iterator[ReplacedService]:
    """Yield the services that these stages would replace, unless the user agreed to that in an earlier run.

    Args:
        reports: Each node's output of sent/existing/services.py.
        stages: The names of the stages that will run.
    """
    for node, report in reports.items():
        host = inventory.host(node)
        for service in replaced_on_node(topology, host, report):
            if service.stage in stages and service.key not in report["accepted"]:
                yield service


def replaced_on_node(topology: Topology, host: Host, report: Mapping[str, Any]) -> Iterator[ReplacedService]:
    """Yield everything that would be replaced on one node."""
    units = configured_units(topology, host.name)
    yield from replaced_configs(topology, host, report, units)
    yield from replaced_time_services(host, report)
    yield from virtual_services(host, report)
    other_sockets = [item for item in report["sockets"] if item["unit"] not in units]
    taken = list(taken_ports(topology, host.name, other_sockets))
    yield from taken
    closed: list[ReplacedService] = []
    if host.vars.get("firewall_enabled") and not report["filtered"]:
        reported = {(item.service, port) for item in taken for port in item.ports}
        remaining = [item for item in other_sockets if (service_name(item), item["port"]) not in reported]
        closed = [*closed_ports(host, remaining), *published_ports(host.name, remaining)]
        yield from closed
        if report["units"].get("keepalived") and "keepalived" not in units:
            yield blocked_vrrp(host.name)
        yield from other_firewalls(host.name, report["firewalls"])
    for firewall in report.get("neighbours", ()):
        from cluster_cli.operations.existing.firewalls import findings  # noqa: PLC0415, most nodes have none

        named = {port for item in (*taken, *closed) for port in item.ports}
        yield from dict.fromkeys(findings(host, firewall, report["filtered"], named))  # once for IPv4 and IPv6


def configured_units(topology: Topology, node: str) -> dict[str, str]:
    """Return the units that the cluster configures on a node, with their stages. NTP services are omitted."""
    cluster = cluster_of(topology)
    return {
        unit: service.name
        for service in cluster.services
        for role in service.on_node(cluster, node)
        for unit in role.units
        if unit in CONFIGS and unit not in TIME_SERVERS
    }


def replaced_configs(
    topology: Topology, host: Host, report: Mapping[str, Any], units: Mapping[str, str]
) -> Iterator[ReplacedService]:
    """Yield services whose configuration the cluster replaces."""
    for unit, stage in units.items():
        config, sites = report["configs"].get(unit), report["sites"].get(unit, ())
        if unit not in report["units"] or not (config or sites):
            continue
        ports = tuple(sorted({socket["port"] for socket in report["sockets"] if socket["unit"] == unit}))
        files = (*([config] if config else []), *sites)
        yield ReplacedService(
            host.name,
            unit,
            stage,
            f"{unit} will stop using {', '.join(files)}{ports_text(ports)}, because the cluster configures {unit}",
            how_to_declare(topology, host.name, unit),
            ports,
            files,
        )


def ports_text(ports: Collection[int]) -> str:
    """Return the ports of a service as part of a sentence."""
    return f" (port {', '.join(map(str, ports))})" if ports else ""


def how_to_declare(topology: Topology, node: str, unit: str) -> str:
    """Return advice on which topology field can take over what a service does now."""
    balancers = [name for name, config in topology.load_balancers.items() if node in config.nodes]
    sites = [name for name, config in topology.web.items() if node in config.nodes]
    if unit == "keepalived" and balancers:
        return f"add its addresses to `load_balancers.{balancers[0]}.virtual_ips`"
    if unit in ("nginx", "apache2", "httpd") and sites:
        return f"in `web.{sites[0]}` or another entry, set `site` to its pages, or `upstream` to its application"
    if balancers and unit in STATELESS:
        return f"declare what it serves in `load_balancers.{balancers[0]}.frontends` and `backends`"
    advice = f"remove {node} from the topology section that configures {unit}"
    return advice if unit in STATELESS else advice + data_advice([unit])


def replaced_time_services(host: Host, report: Mapping[str, Any]) -> Iterator[ReplacedService]:
    """Yield the node's existing NTP services that have custom settings and that chrony would replace."""
    if "ntp" not in host.groups:
        return
    keeps_sources = host.vars["ntp_own_sources"]
    for unit in TIME_SERVERS:
        config = report["configs"].get(unit)
        if unit in report["units"] and (config or unit in ("ntp", "openntpd")):
            used = f" with {config}" if config else ""
            yield ReplacedService(
                host.name,
                unit,
                "ntp",
                f"{unit}{used} will no longer set the clock, because the cluster configures chrony"
                + (" with its sources" if keeps_sources else ""),
                "remove the section `time`" if keeps_sources else "add its servers to `time.upstream`",
                files=(config,) if config else (),
                asks=False,
            )


def virtual_services(host: Host, report: Mapping[str, Any]) -> Iterator[ReplacedService]:
    """Yield the kernel's virtual services that a new LVS director replaces, or whose packets a firewall drops."""
    own = {f"{row['protocol']} {row['address']}:{row['port']}" for row in host.vars.get("lvs_services", ())}
    for service in report.get("ipvs", ()):
        entry = partial(ReplacedService, host.name, f"IPVS {service}")
        if service in own:
            consequence = f"the virtual service {service} will lose its servers, because a frontend replaces it"
            yield entry("load_balancer", consequence, "list its servers in the frontend's backend")
            continue
        keep = "declare it as a frontend with `engine: lvs`"
        if host.vars.get("firewall_enabled") and not report["filtered"]:
            consequence = f"the firewall will drop packets of the virtual service {service}"
            yield entry("firewall", consequence, f"{keep}, or set `firewall: {{enabled: false}}`")
        if own:
            consequence = f"the virtual service {service} will get the cluster's timeouts and synchronisation"
            yield entry("load_balancer", consequence, "nothing is needed: it stays in the kernel", asks=False)


def taken_ports(topology: Topology, node: str, other_sockets: list[dict[str, Any]]) -> Iterator[ReplacedService]:
    """Yield services on a port that a load balancer or web server of the cluster needs."""
    needed = {
        (item.protocol, item.port): item
        for item in cluster_of(topology).listeners_by_node().get(node, ())
        if item.is_managed
    }
    for item in other_sockets:
        listener = needed.get((item["protocol"], item["port"]))
        if listener and item["process"] == DOCKER_PROXY and is_conflict(item, listener):
            yield published_conflict(node, listener)
        elif (
            listener
            and listener.process in PORT_CLAIMING_PROGRAMS
            and item["unit"]
            and is_conflict(item, listener)
        ):
            name, port = service_name(item), item["port"]
            yield ReplacedService(
                node,
                name,
                "web" if listener.path[0] == "web" else "load_balancer",
                f"{name} will be stopped, because {listener.description} needs port {port}",
                f"move {name} to another port, and add that port to `firewall.open`",
                (port,),
                stop_for_port=(f"{item['unit']}.service", CONFIGS[listener.process]),
            )


def published_conflict(node: str, listener: Listener) -> ReplacedService:
    """Return the entry for a container that publishes a port of the cluster. Docker is never stopped for that."""
    return ReplacedService(
        node,
        DOCKER_UNIT,
        "firewall",
        f"a container publishes port {listener.port}, which {listener.description} needs",
        "publish another port",
        (listener.port,),
        refused=True,
    )


def published_ports(node: str, sockets: list[dict[str, Any]]) -> Iterator[ReplacedService]:
    """Yield a notice about the ports that Docker publishes. Their packets are forwarded, and thus not filtered."""
    if ports := tuple(sorted({socket["port"] for socket in sockets if socket["process"] == DOCKER_PROXY})):
        yield ReplacedService(
            node,
            DOCKER_UNIT,
            "firewall",
            f"what Docker publishes{ports_text(ports)} stays open to all, because it bypasses the firewall",
            "nothing is needed, but IPv6 clients of containers without IPv6 need the ports in `firewall.open`",
            ports,
            asks=False,
        )


def is_conflict(socket: Mapping[str, Any], listener: Listener) -> bool:
    """Return whether a program's socket prevents the cluster's service from listening."""
    if listener.address is None:
        return bool(socket["address"] != "::1")
    return socket["address"] in ("", str(listener.address))


def closed_ports(host: Host, other_sockets: list[dict[str, Any]]) -> Iterator[ReplacedService]:
    """Yield services on ports that the firewall would close."""
    open_ports = UNUSED_PORTS | {
        (rule["protocol"], port)
        for rule in host.vars["firewall_rules"]
        for port in range(rule["port"], rule.get("last_port", rule["port"]) + 1)
    }
    for socket in {(socket["protocol"], socket["port"]): socket for socket in other_sockets}.values():
        port, name = (socket["protocol"], socket["port"]), service_name(socket)
        if port in open_ports or (socket["process"] in DATABASE_PROCESSES and DATABASE_ROLES & {*host.groups}):
            continue
        if socket["process"] == DOCKER_PROXY:
            continue
        opening = f"port: {socket['port']}{', protocol: udp' if socket['protocol'] == 'udp' else ''}"
        yield ReplacedService(
            host.name,
            name,
            "firewall",
            f"{name} will become unreachable on port {socket['port']}, because the firewall closes it",
            f"add to the topology: `firewall: {{open: [{{{opening}, nodes: [{host.name}]}}]}}`",
            (socket["port"],),
            protocol=socket["protocol"],
        )


def blocked_vrrp(node: str) -> ReplacedService:
    """Return the entry for a keepalived that `cluster` does not manage, and whose VRRP the firewall would drop.

    VRRP has no port, so `closed_ports` does not find this conflict.
    """
    return ReplacedService(
        node,
        "keepalived",
        "firewall",
        "keepalived will claim its virtual IPs even while another machine holds them, because the firewall "
        "drops VRRP",
        "add its addresses to `virtual_ips` of a load balancer, or set `firewall: {enabled: false}`",
    )


def service_name(socket: Mapping[str, Any]) -> str:
    """Return the name of the unit or program that owns a socket.

    A server in the kernel, such as NFS or WireGuard, has no unit and no program, and gets a generic name.
    """
    return str(socket["unit"] or socket["process"] or "a server in the kernel")


def other_firewalls(node: str, tables: Collection[str]) -> Iterator[ReplacedService]:
    """Yield a notice for each nftables table of another firewall. Such a table stays active."""
    for table in tables:
        yield ReplacedService(
            node,
            "nftables",
            "firewall",
            f"nftables table {table} stays active, so packets that it drops will not reach the cluster's services",
            "allow the topology's ports in that table, or disable that firewall",
            asks=False,
        )
