"""Compare the topology's holdings with the record on the nodes, and renew that record after a run.

Each node has the whole record, so it outlives the control machine and any single node.
"""

import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any

from pydantic import TypeAdapter

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.holdings import Holding, Loss, losses_between
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology

PROBE = "holdings"
Holdings = dict[str, tuple[Holding, ...]]  # by the name of the service
FORMAT = TypeAdapter(Holdings)


@dataclass(frozen=True)
class Record:
    """The newest record of the holdings that the nodes have.

    Attributes:
        revision: Grows with each change, because a node that was unreachable keeps an older record.
        nodes: The nodes that have this record.
    """

    holdings: Holdings = field(default_factory=dict)
    revision: int = 0
    nodes: frozenset[str] = frozenset()


@cached_per_topology
def declared(topology: Topology) -> Holdings:
    """Return the holdings that the services declare."""
    return {service.name: items for service in SERVICES if (items := tuple(service.holdings(topology)))}


def digest(holdings: Holdings) -> str:
    """Return a digest that does not depend on the order of the services."""
    return hashlib.sha256(FORMAT.dump_json(dict(sorted(holdings.items())))).hexdigest()


@cached_per_topology
def probe_arguments(topology: Topology) -> tuple[str, ...]:
    """Return the arguments with which sent/existing/holdings.py prints a node's record."""
    return "read", digest(declared(topology))


def newest_record(topology: Topology, reports: Mapping[str, Mapping[str, Any]]) -> Record:
    """Return the newest of the nodes' records. A machine's record from another cluster does not count."""
    own = {node: report for node, report in reports.items() if report.get("cluster") == topology.name}
    if not own:
        return Record()
    newest = max(own.values(), key=lambda report: report["revision"])
    is_current = newest["holdings"] is None
    holdings = declared(topology) if is_current else FORMAT.validate_python(newest["holdings"])
    return Record(holdings, newest["revision"], frozenset(node for node in own if own[node] == newest))


def losses(topology: Topology, record: Record) -> list[Loss]:
    """Return what the edits since the record would lose."""
    old, new = (
        [item for items in holdings.values() for item in items]
        for holdings in (record.holdings, declared(topology))
    )
    return list(losses_between(old, new))


def applied_services(only: Sequence[str], stages: Sequence[str], failed: Collection[str]) -> set[str]:
    """Return the services whose holdings a run has made true. A whole run also ends the removed services.

    Args:
        only: The stages to which the run was limited.
        stages: The stages of the run, in order.
        failed: The stages with a failed task. Later stages may not have run.
    """
    required = {service.name for service in SERVICES if not service.may_fail}.intersection(failed)
    if only or required:
        return set(takewhile(lambda stage: stage not in required, stages)).difference(failed)
    return {service.name for service in SERVICES}.difference(failed)


def renew_record(workspace: Workspace, record: Record, services: Collection[str], nodes: Sequence[str]) -> None:
    """Record the topology's holdings of these services on the nodes. Raises ClusterError if no node stores them.

    The other services keep their recorded holdings. So a value with which a stage has failed can be corrected.
    """
    holdings = {name: items for name, items in record.holdings.items() if name not in services}
    holdings |= {name: items for name, items in declared(workspace.topology).items() if name in services}
    has_changed = holdings != record.holdings
    outdated = [node for node in nodes if has_changed or (holdings and node not in record.nodes)]
    document = {
        "cluster": workspace.topology.name,
        "revision": record.revision + has_changed,
        "digest": digest(holdings),
        "holdings": FORMAT.dump_python(holdings, mode="json"),
    }
    program = sent_script(f"sent.existing.{PROBE}")
    command, text = f"python3 -I -c {ssh.shell_quote(program)} write", json.dumps(document)
    replies = ssh.on_all(map(workspace.host, outdated), lambda host: ssh.run(host, command, stdin=text))
    if has_changed and replies and all(reply.rc for reply in replies.values()):
        node, reply = next(iter(replies.items()))
        raise ClusterError(
            "no node could record where the cluster's data is",
            where=node,
            why=reply.err.strip(),
            hint="repair the node, then run the same command again",
            code=reply.exit_code,
        )
