"""Validate the section `logs.search`."""

from collections.abc import Iterator

from cluster_cli.contract.log_search import log_search
from cluster_cli.contract.software import Software
from cluster_cli.services.opensearch.variables import LAB_PINS, NAME, RESERVED, SECTION
from cluster_cli.topology.fields import DAY, mebibytes
from cluster_cli.topology.log_search import LogSearch
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_node.base.log_index import ENDPOINT

MIN_HEAP_MIB = 256


def check_nodes(topology: Topology, search: LogSearch) -> Iterator[Problem]:
    """Report nodes that cannot form a cluster."""
    if not topology.firewall.enabled and not topology.traits.disposable:
        message = "only the firewall keeps other machines and local users from the ports behind OpenSearch's proxy"
        yield Problem(
            ("firewall", "enabled"), message, "remove it; `existing: open` also works with ufw and firewalld"
        )
    if len(search.nodes) == 2:
        yield Problem((*SECTION, "nodes"), "two nodes stop if either of them fails", "use one node, or three")
    if search.replica_count >= len(search.nodes):
        message = "each replica needs a further node"
        yield Problem((*SECTION, "replicas"), message, f"use at most {len(search.nodes) - 1}, or add nodes")


def check_source(topology: Topology, search: LogSearch) -> Iterator[Problem]:
    """Report software that cannot be fetched or checked."""
    if search.source:
        if not search.checksum:
            yield Problem((*SECTION, "source"), "the archive needs a checksum", "set `checksum` to its SHA-512")
    elif not topology.traits.builds_images:
        hint = "set `source` to the URL or path of the makers' archive, and `checksum` to its SHA-512"
        yield Problem(SECTION, "only a lab fetches OpenSearch by itself", hint)
    elif search.checksum:
        yield Problem((*SECTION, "checksum"), "the checksum belongs to no archive", "set `source`, or remove it")
    elif search.version not in LAB_PINS:
        hint = f"use {' or '.join(LAB_PINS)}, or set `source` and `checksum`"
        yield Problem((*SECTION, "version"), f"a lab cannot fetch OpenSearch {search.version}", hint)


def check_dashboards(topology: Topology, search: LogSearch) -> Iterator[Problem]:
    """Report a repository that does not exist, or that the nodes do not use."""
    if not search.dashboards:
        return
    name, repositories = search.dashboards.repository, topology.system.repositories
    if name not in repositories:
        hint = did_you_mean(name, repositories) or "add it to `system.repositories`"
        yield Problem((*SECTION, "dashboards", "repository"), f'there is no repository "{name}"', hint)
    elif outside := [node for node in search.nodes if node not in (repositories[name].nodes or search.nodes)]:
        path = ("system", "repositories", name, "nodes")
        yield Problem(path, "each node of OpenSearch needs this repository", f"add {', '.join(outside)}")


def check_values(topology: Topology, search: LogSearch) -> Iterator[Problem]:
    """Report values with which OpenSearch does not start, or cannot be filled."""
    assert topology.logs
    if mebibytes(search.memory) < MIN_HEAP_MIB:
        yield Problem((*SECTION, "memory"), f"{search.memory} is too little", f"use at least {MIN_HEAP_MIB}m")
    if search.keep and search.keep > topology.logs.keep:
        hint = f"use at most {topology.logs.keep // DAY}d, or raise `logs.keep`"
        yield Problem((*SECTION, "keep"), "the receivers could not refill the index that far back", hint)
    if ENDPOINT in topology.logs.ship:
        yield Problem(("logs", "ship", ENDPOINT), "the index of `logs.search` has this name", "choose another")
    for name in search.settings:
        if name.startswith(RESERVED):
            message = "the cluster's ports, data or elections depend on this setting"
            yield Problem((*SECTION, "settings", name), message, "remove it")
        elif name.startswith("index."):
            yield Problem((*SECTION, "settings", name), "opensearch.yml takes no settings of indexes", "remove it")


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    if search := log_search(topology):
        for check in (check_nodes, check_source, check_dashboards, check_values):
            yield from check(topology, search)


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack."""
    if topology.logs and topology.logs.search:
        yield Software((), topology.logs.search.nodes, NAME, "OpenSearch")
