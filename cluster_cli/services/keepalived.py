"""Virtual IPs, which move between the nodes of a load balancer by VRRP."""

from collections.abc import Iterator, Mapping
from math import ceil
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.declarations import RestartableUnit
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import Answers, Status
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.fields import is_address
from cluster_cli.topology.load_balancers import LoadBalancer, VirtualIp
from cluster_cli.topology.model import Topology
from cluster_cli.topology.virtual_ips import prefix_length, virtual_router_id, vrrp_network

TOP_PRIORITY = 150  # RFC 5798 section 5.2.4: 255 is for the address's owner, 100 the default of a backup
DRAINED_DIVISOR = 12  # scales the priorities of drained nodes to between 3 and 14; other nodes have at least 15
WATCH = "cluster-vip-watch"


def keepalived_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the VRRP instances of a node; empty if it has no virtual IP."""
    own = balancer_of(topology, name)
    if own is None or not own[1].virtual_ips:
        return {}
    balancer_name, balancer = own
    address_of = address_texts(topology, "service")
    return {
        "keepalived_address": address_of[name],
        "keepalived_interface": balancer.vrrp.interface or "",
        "keepalived_instances": [
            instance(topology, balancer, f"{balancer_name}-vip{number}", vip, name)
            for number, vip in enumerate(balancer.virtual_ips, 1)
        ],
        "keepalived_advert_ms": balancer.vrrp.advert_interval,
        "keepalived_preempt": balancer.vrrp.preempt,
        **({"keepalived_drained": True} if topology.nodes[name].drained else {}),
        "keepalived_unicast": balancer.vrrp.mode == "unicast",
        "keepalived_service": balancer.engine,
        "keepalived_check_url": f"http://127.0.0.1:{balancer.stats.port}/healthz",
        **servers_check_vars(topology, balancer, name),
        "keepalived_watch": watch_vars(topology, balancer, name),
        **({"keepalived_notify": balancer.vrrp.notify} if balancer.vrrp.notify else {}),
        **({"keepalived_extra_config": balancer.vrrp.config} if balancer.vrrp.config else {}),
    }


def servers_check_vars(topology: Topology, balancer: LoadBalancer, name: str) -> dict[str, Any]:
    """Return the variables with which keepalived checks whether each load balancer node has a working server.

    The result is empty if no backend has a health check, and for nginx, which does not check its servers.
    """
    checks = [backend.check for backend in balancer.backends.values() if backend.check_type != "none"]
    if balancer.engine != "haproxy" or not checks:
        return {}
    page, address_of = f":{balancer.stats.port}/healthz/servers", address_texts(topology, "management")
    detected = max(check.fall * (check.interval + check.timeout) for check in checks)
    return {
        "keepalived_servers_url": f"http://127.0.0.1{page}",
        "keepalived_servers_peers": [
            f"http://{address_of[each]}{page}" for each in balancer.nodes if each != name
        ],
        "keepalived_servers_patience": ceil(detected / 1000) + 1,
    }


def watch_vars(topology: Topology, balancer: LoadBalancer, name: str) -> dict[str, Any]:
    """Return the ports that a node probes to notice that its load balancer hangs, or that its network fails."""
    port, address_of = balancer.stats.port, address_texts(topology, "management")
    return {
        "local": f"127.0.0.1:{port}",
        "peers": [f"{address_of[each]}:{port}" for each in balancer.nodes if each != name],
        "servers": checked_servers(topology, balancer),
    }


def checked_servers(topology: Topology, balancer: LoadBalancer) -> list[str]:
    """Return the address and the port of the health check of each backend server.

    The result is empty if a server has no health check, or has a name instead of an address. It cannot be probed
    then, and a node must not give up its virtual IPs while it might still reach a server.
    """
    address_of, found = address_texts(topology, "cluster"), []
    for backend in balancer.backends.values():
        for server in backend.all_servers.values():
            address = address_of[server.node] if server.node else server.address or ""
            if backend.check_type == "none" or not is_address(address):
                return []
            found.append(f"{address}:{backend.check.port or server.port or backend.port}")
    return list(dict.fromkeys(found))


def instance(topology: Topology, balancer: LoadBalancer, name: str, vip: VirtualIp, node: str) -> dict[str, Any]:
    """Return the VRRP instance of a virtual IP on a node."""
    network, own = vrrp_network(topology, vip), address_texts(topology, "service")[node]
    address_of = {other: str(address) for other, address in network.addresses.items()} if network else {}
    priorities = {
        each: priority(balancer, vip, each, drained=topology.nodes[each].drained) for each in balancer.nodes
    }
    ahead = [other for other in balancer.nodes if priorities[other] > priorities[node]]
    return {
        "name": name,
        "router_id": virtual_router_id(vip),
        "priority": priorities[node],
        "virtual_address": f"{vip.address}/{prefix_length(topology, vip)}",
        "peers": [address_of[other] for other in balancer.nodes if other != node],
        **({"ahead": ahead} if ahead else {}),
        **({"address": address_of[node]} if address_of[node] != own else {}),
        **({"interface": vip.interface} if vip.interface else {}),
        **({"config": vip.config} if vip.config else {}),
    }


def priority(balancer: LoadBalancer, vip: VirtualIp, name: str, *, drained: bool) -> int:
    """Return the VRRP priority of a node. The preferred node has the highest, and the others follow in order.

    A drained node has a lower priority than every node that is not drained, but a higher one than a node whose
    service fails. Draining does not change the priorities of the other nodes, so only the drained node is
    reloaded.
    """
    nodes = balancer.nodes
    first = nodes.index(vip.prefer) if vip.prefer else 0
    rank = (nodes.index(name) - first) % len(nodes)
    value = TOP_PRIORITY - rank * min(50, (TOP_PRIORITY - 1) // len(nodes))
    return value // DRAINED_DIVISOR + 2 if drained else value


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes that can hold a virtual IP."""
    if variables := keepalived_vars(cluster.topology, node):
        yield Role("keepalived", variables, ("keepalived",), ("keepalived", WATCH))


def operable(topology: Topology, node: str) -> list[RestartableUnit]:
    """Return keepalived for nodes that can hold a virtual IP."""
    balancer = balancer_of(topology, node)
    return [RestartableUnit("keepalived")] if balancer and balancer[1].virtual_ips else []


def addresses_on_node(outcome: Outcome) -> set[str]:
    """Return the addresses of a node, from the output of `ip -j addr`."""
    interfaces: list[dict[str, Any]] = outcome.json([])
    return {
        info["local"] for interface in interfaces for info in interface.get("addr_info", ()) if "local" in info
    }


def described(answers: Answers) -> dict[str, Any]:
    """Return the nodes that hold each virtual IP, normally one."""
    held = {name: addresses_on_node(outcome) for name, outcome in answers.to("addresses").items()}
    return {
        str(vip.address): {
            "load_balancer": name,
            "prefer": vip.prefer,
            "holders": [node for node in balancer.nodes if str(vip.address) in held.get(node, ())],
        }
        for name, balancer in answers.topology.load_balancers.items()
        for vip in balancer.virtual_ips
    }


def problems(_: Topology, document: Mapping[str, Any]) -> Iterator[str]:
    """Yield a sentence for each virtual IP that is not held by exactly one node."""
    for address, row in document["virtual_ips"].items():
        if not row["holders"]:
            yield f"virtual IP {address} is held by no node"
        elif len(row["holders"]) > 1:
            yield f"virtual IP {address} is held by {' and '.join(row['holders'])} at once (split brain)"


KEEPALIVED = Service(
    name="keepalived",
    title="Set up virtual IPs",
    roles=("keepalived",),
    on_node=on_node,
    operable=operable,
    stop_if_removed=(WATCH,),
    status=(
        Status(
            "virtual_ips",
            lambda _, host: {"addresses": "ip -j addr show"} if "keepalived" in host.groups else {},
            described,
            problems,
            shows_split=lambda rows: any(len(row["holders"]) > 1 for row in rows.values()),
        ),
    ),
)
