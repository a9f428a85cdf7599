"""Validate the nodes, accounts and size limits of coordination services."""

from collections import Counter
from collections.abc import Iterator

from cluster_cli.contract.coordination import ROOT_ACCOUNT
from cluster_cli.contract.members import majority
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.separate_nodes import shared_node_problems

MIN_NODES, MAX_NODES = 3, 5
MIN_MEMORY_MIB = 128
MIN_SITES = 3  # with fewer sites, one site always has at least half of the nodes
MIN_QUOTA_MIB, MAX_QUOTA_MIB = 64, 8192  # see "System limits" in etcd's documentation
ENGINE_OF_FIELD = {"open_prefixes": "zookeeper", "max_session": "zookeeper", "port": "etcd"}


def check_node_count(topology: Topology) -> Iterator[Problem]:
    """Report services that do not have three or five nodes."""
    for name, service in topology.coordination.items():
        node_count, path = len(service.nodes), ("coordination", name, "nodes")
        if node_count < MIN_NODES:
            plural = "s" if node_count > 1 else ""
            message = f"{node_count} node{plural} cannot tolerate a failure: writes need a majority"
            yield Problem(path, message, "use three or five nodes")
        elif node_count % 2 == 0:
            message = f"{node_count} nodes tolerate no more failures than {node_count - 1}"
            yield Problem(path, message, "use three or five nodes")
        elif node_count > MAX_NODES:
            yield Problem(
                path,
                f"{node_count} nodes are too many: each write must wait for a majority of them",
                "use three or five nodes",
            )


def check_no_site_has_majority(topology: Topology) -> Iterator[Problem]:
    """Report services with a majority of nodes at one site, if the cluster has enough sites to avoid that."""
    if len({node.site for node in topology.nodes.values() if node.site}) < MIN_SITES:
        return
    for name, service in topology.coordination.items():
        for site, node_count in node_count_by_site(topology, service).items():
            if node_count >= majority(service.nodes):
                message = (
                    f"{node_count} of {len(service.nodes)} nodes are at site `{site}`, "
                    "so writes will stop if it fails"
                )
                yield Problem(("coordination", name, "nodes"), message, "use nodes at three sites")


def node_count_by_site(topology: Topology, service: Coordination) -> Counter[str]:
    """Return the number of a service's nodes at each site."""
    names = (topology.nodes[node].site for node in service.nodes if node in topology.nodes)
    return Counter(site for site in names if site)


def check_one_service_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes with two services of the same engine."""
    for engine in ENGINES:
        services = [name for name, service in topology.coordination.items() if service.engine == engine]
        yield from shared_node_problems(topology, "coordination", ("nodes",), services, "service")


def check_redundant_clients(topology: Topology) -> Iterator[Problem]:
    """Report redundant entries in `clients`. A node that is listed in `nodes` can already connect."""
    for name, service in topology.coordination.items():
        for i, node in enumerate(service.clients):
            if node in service.nodes:
                message = f"{node} is a member of `{name}`, so it can already connect"
                yield Problem(("coordination", name, "clients", i), message, "remove it")


def check_account_names(topology: Topology) -> Iterator[Problem]:
    """Report accounts named root, because `cluster` itself uses that account."""
    for name, service in topology.coordination.items():
        if ROOT_ACCOUNT in service.accounts:
            message = "this account name is reserved for the cluster"
            yield Problem(("coordination", name, "accounts", ROOT_ACCOUNT), message, "give it another name")


def check_memory(topology: Topology) -> Iterator[Problem]:
    """Report ZooKeeper services with less memory than the server needs to start."""
    for name, service in topology.coordination.items():
        if service.engine == "zookeeper" and mebibytes(service.memory) < MIN_MEMORY_MIB:
            message = f"ZooKeeper does not start with only {service.memory} of memory"
            yield Problem(("coordination", name, "memory"), message, f"use at least {MIN_MEMORY_MIB}m")


def check_quota(topology: Topology) -> Iterator[Problem]:
    """Report quotas that are too small to be useful, or larger than etcd supports."""
    for name, service in topology.coordination.items():
        if service.engine == "etcd" and not MIN_QUOTA_MIB <= mebibytes(service.quota) <= MAX_QUOTA_MIB:
            message = f"{service.quota} is not between 64m and 8g"
            yield Problem(("coordination", name, "quota"), message, "use a quota in this range")


def check_supported_settings(topology: Topology) -> Iterator[Problem]:
    """Report settings that the service's engine does not support."""
    for name, service in topology.coordination.items():
        for engine_name, engine in ENGINES.items():
            if engine_name != service.engine and engine.exclusive_setting in service.model_fields_set:
                message = f"{service.engine} does not support `{engine.exclusive_setting}`"
                yield Problem(
                    ("coordination", name, engine.exclusive_setting),
                    message,
                    f"set `{ENGINES[service.engine].exclusive_setting}` instead",
                )
        for field, needed in ENGINE_OF_FIELD.items():
            if service.engine != needed and field in service.model_fields_set:
                message = f"{service.engine} does not support `{field}`"
                yield Problem(("coordination", name, field), message, f"remove it, or set `engine: {needed}`")
        for account, row in service.accounts.items():
            if service.engine == "zookeeper" and row.rights == "read":
                message = (
                    "ZooKeeper has no read-only accounts: applications set each key's permissions when they "
                    "create it"
                )
                path = ("coordination", name, "accounts", account, "rights")
                yield Problem(path, message, "remove the account, or give it write access")


RULES = (
    check_supported_settings,
    check_node_count,
    check_no_site_has_majority,
    check_one_service_per_node,
    check_redundant_clients,
    check_account_names,
    check_memory,
    check_quota,
)
