"""Rules on coordination services: quorum, separate nodes, and accounts."""

from collections import Counter
from collections.abc import Iterator

from cluster_cli.contract.members import majority
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.services.coordination.names import ROOT
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.separate_nodes import shared_nodes

LEAST, MOST = 3, 5
LEAST_MEMORY = 128  # MiB
SITES = 3  # with fewer, one site always has half of the nodes or more
LEAST_QUOTA, MOST_QUOTA = 64, 8192  # MiB; etcd's documentation, "System limits"


def nodes_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report services that do not have three or five nodes."""
    for name, service in topology.coordination.items():
        number, path = len(service.nodes), ("coordination", name, "nodes")
        if number < LEAST:
            what = f"{number} node{'s' if number > 1 else ''} cannot tolerate a failure: writes need a majority"
            yield Problem(path, what, "use three nodes, or five")
        elif number % 2 == 0:
            what = f"{number} nodes tolerate no more failures than {number - 1}"
            yield Problem(path, what, "use three nodes, or five")
        elif number > MOST:
            yield Problem(path, f"each write waits for a majority of {number} nodes", "use three nodes, or five")


def no_site_has_the_majority(topology: Topology) -> Iterator[Problem]:
    """Report services with a majority of nodes at one site, if the cluster has enough sites to avoid that."""
    if len({node.site for node in topology.nodes.values() if node.site}) < SITES:
        return
    for name, service in topology.coordination.items():
        for site, number in sites(topology, service).items():
            if number >= majority(service.nodes):
                what = f"{number} of {len(service.nodes)} nodes are at {site}: writes stop if that site fails"
                yield Problem(("coordination", name, "nodes"), what, "use nodes at three sites")


def sites(topology: Topology, service: Coordination) -> Counter[str]:
    """Return the number of a service's nodes at each site."""
    names = (topology.nodes[node].site for node in service.nodes if node in topology.nodes)
    return Counter(site for site in names if site)


def one_service_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes with two services of the same engine."""
    for engine in ENGINES:
        services = [name for name, service in topology.coordination.items() if service.engine == engine]
        yield from shared_nodes(topology, "coordination", ("nodes",), services, "service")


def clients_are_other_nodes(topology: Topology) -> Iterator[Problem]:
    """Report nodes in `clients` that are also in `nodes`, and so can connect anyway."""
    for name, service in topology.coordination.items():
        for i, node in enumerate(service.clients):
            if node in service.nodes:
                what = f"{node} is a node of {name}, so it can connect anyway"
                yield Problem(("coordination", name, "clients", i), what, "remove it")


def account_names_are_free(topology: Topology) -> Iterator[Problem]:
    """Report accounts named root, because the cluster itself uses that account."""
    for name, service in topology.coordination.items():
        if ROOT in service.accounts:
            what = "this account name is reserved for the cluster"
            yield Problem(("coordination", name, "accounts", ROOT), what, "give it another name")


def memory_is_enough(topology: Topology) -> Iterator[Problem]:
    """Report ZooKeeper services with less memory than the server needs to start."""
    for name, service in topology.coordination.items():
        if service.engine == "zookeeper" and mebibytes(service.memory) < LEAST_MEMORY:
            what = f"ZooKeeper does not start with {service.memory}"
            yield Problem(("coordination", name, "memory"), what, f"at least {LEAST_MEMORY}m")


def quota_is_supported(topology: Topology) -> Iterator[Problem]:
    """Report quotas that are too small for any use, or larger than etcd supports."""
    for name, service in topology.coordination.items():
        if service.engine == "etcd" and not LEAST_QUOTA <= mebibytes(service.quota) <= MOST_QUOTA:
            what = f"{service.quota} is not between 64m and 8g"
            yield Problem(("coordination", name, "quota"), what, "use a quota in this range")


def settings_have_an_effect(topology: Topology) -> Iterator[Problem]:
    """Report settings that only the other engine has."""
    for name, service in topology.coordination.items():
        for other, engine in ENGINES.items():
            if other != service.engine and engine.only in service.model_fields_set:
                what = f"{service.engine} has no {engine.only}"
                yield Problem(("coordination", name, engine.only), what, f"set `{ENGINES[service.engine].only}`")
        for account, row in service.accounts.items():
            if service.engine == "zookeeper" and row.rights == "read":
                what = (
                    "ZooKeeper has no read-only accounts: applications set the rights of each key when they "
                    "create it"
                )
                path = ("coordination", name, "accounts", account, "rights")
                yield Problem(path, what, "remove the account, or let it write")


RULES = (
    settings_have_an_effect,
    nodes_form_a_majority,
    no_site_has_the_majority,
    one_service_per_node,
    clients_are_other_nodes,
    account_names_are_free,
    memory_is_enough,
    quota_is_supported,
)
