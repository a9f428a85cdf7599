"""Define the keepalived service, which moves virtual IPs between the nodes of a load balancer with VRRP."""

from collections.abc import Iterator
from math import ceil
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.declarations import Confinement, MovingAddresses, RestartableUnit, SystemAccount
from cluster_cli.contract.document import Document, VirtualIpRow
from cluster_cli.contract.kernels import CARRIER, NFTABLES, KernelNeed
from cluster_cli.contract.picture import Group, Layer, Link, holder_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import unknown_nodes, unknown_problem
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.load_balancers import LoadBalancer, VirtualIp
from cluster_cli.topology.model import Topology
from cluster_cli.topology.virtual_ips import prefix_length, virtual_router_id, vrrp_network

TOP_PRIORITY = 150  # RFC 5798 section 5.2.4 reserves 255 for the address owner; backup routers default to 100
# A drained node (one that was taken out of service) must rank below the other nodes, whose priorities are at least
# 15. This divisor is used to scale the priority of a drained node to between 3 and 14.
DRAINED_DIVISOR = 12
WATCH_UNIT = "cluster-vip-watch"


def keepalived_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the VRRP instances of a node; empty if it has no virtual IP."""
    entry = balancer_of(topology, name)
    if entry is None or not entry[1].virtual_ips:
        return {}
    balancer_name, balancer = entry
    address_of = address_texts(topology, "service")
    return {
        "keepalived_address": address_of[name],
        "keepalived_interface": balancer.vrrp.interface or "",
        "keepalived_instances": [
            instance_vars(topology, balancer, f"{balancer_name}-vip{number}", vip, name)
            for number, vip in enumerate(balancer.virtual_ips, 1)
        ],
        "keepalived_advert_ms": balancer.vrrp.advert_interval,
        "keepalived_preempt": balancer.vrrp.preempt,
        **({"keepalived_drained": True} if topology.nodes[name].drained else {}),
        "keepalived_unicast": balancer.vrrp.mode == "unicast",
        "keepalived_service": balancer.unit,
        **({"keepalived_lvs": True} if balancer.engine == "lvs" else proxy_check_vars(topology, balancer, name)),
        **({"keepalived_notify": balancer.vrrp.notify} if balancer.vrrp.notify else {}),
        **({"keepalived_extra_config": balancer.vrrp.config} if balancer.vrrp.config else {}),
    }


def proxy_check_vars(topology: Topology, balancer: LoadBalancer, name: str) -> dict[str, Any]:
    """Return the variables of the checks that use the statistics port of haproxy or nginx."""
    return {
        "keepalived_check_url": f"http://127.0.0.1:{balancer.stats.port}/healthz",
        **servers_check_vars(topology, balancer, name),
        "keepalived_watch": watch_vars(topology, balancer, name),
    }


def servers_check_vars(topology: Topology, balancer: LoadBalancer, name: str) -> dict[str, Any]:
    """Return the variables for the keepalived check that asks each node whether it reaches a healthy server.

    The result is empty if no backend has a health check. It is also empty for nginx, which does not check its
    servers.
    """
    checks = [backend.check for backend in balancer.backends.values() if backend.check_type != "none"]
    if balancer.engine != "haproxy" or not checks:
        return {}
    page, address_of = f":{balancer.stats.port}/healthz/servers", address_texts(topology, "management")
    detection_ms = max(check.fall * (check.interval + check.timeout) for check in checks)
    return {
        "keepalived_servers_url": f"http://127.0.0.1{page}",
        "keepalived_servers_peers": [
            f"http://{address_of[peer]}{page}" for peer in balancer.nodes if peer != name
        ],
        "keepalived_servers_patience": ceil(detection_ms / 1000) + 1,
    }


def watch_vars(topology: Topology, balancer: LoadBalancer, name: str) -> dict[str, Any]:
    """Return the addresses that a node probes to detect a hung load balancer or a network failure."""
    port, address_of = balancer.stats.port, address_texts(topology, "management")
    return {
        "local": f"127.0.0.1:{port}",
        "peers": [f"{address_of[peer]}:{port}" for peer in balancer.nodes if peer != name],
        "servers": checked_servers(topology, balancer),
    }


def checked_servers(topology: Topology, balancer: LoadBalancer) -> list[str]:
    """Return the health check address of each backend server, as "ADDRESS:PORT".

    A node probes these addresses to detect that it has lost its network and should give up its virtual IPs. The
    node must keep them while it might still reach a server, so the result is empty unless all servers can be
    probed. A server cannot be probed if it has no health check, or has a name instead of an address.
    """
    address_of, addresses = address_texts(topology, "cluster"), []
    for backend in balancer.backends.values():
        for server in backend.all_servers.values():
            address = address_of[server.node] if server.node else server.address or ""
            if backend.check_type == "none" or not is_address(address):
                return []
            addresses.append(f"{address}:{backend.check.port or server.port or backend.port}")
    return list(dict.fromkeys(addresses))


def instance_vars(
    topology: Topology, balancer: LoadBalancer, name: str, vip: VirtualIp, node: str
) -> dict[str, Any]:
    """Return the VRRP instance of a virtual IP on a node."""
    network, service_address = vrrp_network(topology, vip), address_texts(topology, "service")[node]
    address_of = {other: str(address) for other, address in network.addresses.items()} if network else {}
    priorities = {
        member: priority(balancer, vip, member, drained=topology.nodes[member].drained)
        for member in balancer.nodes
    }
    higher_priority = [other for other in balancer.nodes if priorities[other] > priorities[node]]
    return {
        "name": name,
        "router_id": virtual_router_id(vip),
        "priority": priorities[node],
        "virtual_address": f"{vip.address}/{prefix_length(topology, vip)}",
        "peers": [address_of[other] for other in balancer.nodes if other != node],
        **({"ahead": higher_priority} if higher_priority else {}),
        **({"address": address_of[node]} if address_of[node] != service_address else {}),
        **({"interface": vip.interface} if vip.interface else {}),
        **({"gateway": gateway_vars(topology, vip, node)} if vip.gateway else {}),
        **({"config": vip.config} if vip.config else {}),
    }


def gateway_vars(topology: Topology, vip: VirtualIp, node: str) -> dict[str, str]:
    """Return the gateway that moves with a virtual IP, and the node's address on the gateway's interface."""
    return {"address": f"{vip.gateway}/32", "beside": address_texts(topology, "cluster")[node]}


def priority(balancer: LoadBalancer, vip: VirtualIp, name: str, *, drained: bool) -> int:
    """Return the VRRP priority of a node. The preferred node ranks highest, and the others follow in order.

    A drained node ranks below every healthy node that is not drained, but above a node whose load balancer has
    failed. Draining a node does not change the priorities of the other nodes, so keepalived is reloaded only on
    the drained node.
    """
    nodes = balancer.nodes
    first = nodes.index(vip.prefer) if vip.prefer else 0
    rank = (nodes.index(name) - first) % len(nodes)
    value = TOP_PRIORITY - rank * min(50, (TOP_PRIORITY - 1) // len(nodes))
    return value // DRAINED_DIVISOR + 2 if drained else value


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes that can hold a virtual IP."""
    if variables := keepalived_vars(cluster.topology, node):
        watch = (WATCH_UNIT,) if "keepalived_watch" in variables else ()
        yield Role("keepalived", variables, ("keepalived",), ("keepalived", *watch))


def restartable_units(topology: Topology, node: str) -> list[RestartableUnit]:
    """Return keepalived as a restartable unit if the node can hold a virtual IP."""
    balancer = balancer_of(topology, node)
    return [RestartableUnit("keepalived")] if balancer and balancer[1].virtual_ips else []


def addresses_on_node(outcome: Outcome) -> set[str]:
    """Return the addresses of a node, from the output of `ip -j addr`."""
    interfaces: list[dict[str, Any]] = outcome.json([])
    return {
        info["local"] for interface in interfaces for info in interface.get("addr_info", ()) if "local" in info
    }


def describe_virtual_ips(answers: QueryResults) -> dict[str, VirtualIpRow]:
    """Return the nodes that hold each virtual IP. Normally, exactly one node holds it."""
    addresses_by_node = {
        name: addresses_on_node(outcome) for name, outcome in answers.for_query("addresses").items()
    }
    return {
        str(vip.address): {
            "load_balancer": name,
            "prefer": vip.prefer,
            "holders": [node for node in balancer.nodes if str(vip.address) in addresses_by_node.get(node, ())],
            "unknown": unknown_nodes(answers.for_query("addresses"), balancer.nodes),
        }
        for name, balancer in answers.topology.load_balancers.items()
        for vip in balancer.virtual_ips
    }


def problems(_: Topology, document: Document) -> Iterator[str | StatusProblem]:
    """Yield a message for each virtual IP that is not held by exactly one node."""
    for address, row in document["virtual_ips"].items():
        if not row["holders"] and row["unknown"]:
            yield unknown_problem(f"virtual IP {address}: unknown whether a node holds it", row["unknown"])
        elif not row["holders"]:
            yield f"virtual IP {address} is held by no node"
        elif len(row["holders"]) > 1:
            yield f"virtual IP {address} is held by {' and '.join(row['holders'])} at once (split brain)"


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account that runs keepalived's checks, if there are virtual IPs."""
    if any(balancer.virtual_ips for balancer in topology.load_balancers.values()):
        yield SystemAccount("keepalived_script", "load_balancers")


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the virtual IPs of each load balancer, with the node that holds each of them."""
    for name, balancer in topology.load_balancers.items():
        if addresses := tuple(str(vip.address) for vip in balancer.virtual_ips):
            path = ("load_balancers", name, "virtual_ips")
            duties = {str(vip.address): f"prefers {vip.prefer}" for vip in balancer.virtual_ips if vip.prefer}
            lines = tuple(
                holder_line(address, f'cluster_virtual_ip_held{{address="{address}"}}', balancer.nodes)
                for address in addresses
            )
            yield Group(
                path, f"Virtual IPs · {name}", Layer.ADDRESSES, addresses=addresses, duties=duties, lines=lines
            )
            yield Link(path, path[:2])


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield what virtual IPs need: nftables holds new connections back while an address moves.

    LVS can do without that, because its connections move with the address.
    """
    for balancer in topology.load_balancers.values():
        if balancer.virtual_ips and balancer.engine != "lvs":
            yield KernelNeed("keepalived", balancer.nodes, (NFTABLES, CARRIER), works_in_container=True)


# The policy gives the scripts the type SCRIPT_FILE, so they run unconfined. keepalived and systemd start them.
SCRIPT, SCRIPT_FILE = "keepalived_unconfined_script_t", "keepalived_unconfined_script_exec_t"
CONFINEMENT = Confinement(
    ("keepalived",),
    "keepalived_t",
    connects=True,
    labels={
        "/run/keepalived-follow": "keepalived_var_run_t",
        "/run/keepalived-states": "keepalived_var_run_t",
    },
    rules=(
        "(allow keepalived_t self (capability (chown dac_override)))",
        f"(allow keepalived_t {SCRIPT} (process2 (nnp_transition nosuid_transition)))",
        f"(allow init_t {SCRIPT} (process2 (nnp_transition nosuid_transition)))",
        f"(allow init_t {SCRIPT} (process (transition)))",
        f"(allow init_t {SCRIPT_FILE} (dir (getattr search)))",
        f"(allow init_t {SCRIPT_FILE} (file (getattr open read map execute)))",
        f"(typetransition init_t {SCRIPT_FILE} process {SCRIPT})",
    ),
)


def moving_addresses(topology: Topology) -> Iterator[MovingAddresses]:
    """Yield the virtual IPs of each load balancer."""
    for balancer in topology.load_balancers.values():
        if balancer.virtual_ips:
            yield MovingAddresses(tuple(map(str, balancer.moving_addresses)), balancer.nodes)


KEEPALIVED = Service(
    name="keepalived",
    title="Set up virtual IPs",
    roles=("keepalived",),
    on_node=on_node,
    kernels=kernels,
    picture=picture,
    restartable_units=restartable_units,
    stop_if_removed=(WATCH_UNIT,),
    status=(
        Status(
            "virtual_ips",
            lambda _, host: {"addresses": "ip -j addr show"} if "keepalived" in host.groups else {},
            describe_virtual_ips,
            problems,
            shows_split_brain=lambda rows: any(len(row["holders"]) > 1 for row in rows.values()),
        ),
    ),
    needs=("load_balancer",),
    accounts=accounts,
    confined=(CONFINEMENT,),
    moving_addresses=moving_addresses,
)
