"""Select the database node to copy data from, or to continue replication from."""

from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.mysql import positions

State = Mapping[str, Any]  # a node's response to /state (see the role backup_source)


def query_states(
    settings: Mapping[str, Any], database: Mapping[str, Any], after: str = ""
) -> tuple[dict[CopySource, State], list[str]]:
    """Return the state of each node of a database, and the errors of nodes that do not respond.

    If `after` is given, each state also says whether the node's binary logs have all changes after that position.
    """
    sources = [CopySource(settings, node) for node in database["nodes"]]
    with ThreadPoolExecutor(len(sources)) as pool:
        replies = list(pool.map(lambda source: query_state(source, database["domain"], after), sources))
    nodes = {source: reply for source, reply in zip(sources, replies, strict=True) if isinstance(reply, Mapping)}
    return nodes, [str(reply) for reply in replies if isinstance(reply, SourceError)]


def query_state(source: CopySource, domain: int, after: str = "") -> State | SourceError:
    """Return a node's state, leaving out transactions that are not replicated. On failure, return the error."""
    try:
        reply = source.get_json("/state", after=after) if after else source.get_json("/state")
        return {**reply, **{name: positions.in_domain(reply[name], domain) for name in ("position", "history")}}
    except SourceError as error:
        return error


def usable_sources(nodes: Mapping[CopySource, State]) -> list[CopySource]:
    """Return the nodes with recent data, the least loaded first. The primary comes last."""
    recent = [source for source, state in nodes.items() if state["fit"]]
    return sorted(recent, key=lambda source: (nodes[source]["primary"], nodes[source]["clients"], source.name))


def sources_with_position(nodes: Mapping[CopySource, State], position: str) -> list[CopySource]:
    """Return the usable nodes that have reached `position` and have it in their history."""
    return [
        source
        for source in usable_sources(nodes)
        if positions.reaches(nodes[source]["position"], position)
        and positions.contains(nodes[source]["history"], position)
    ]


def describe_unusable_nodes(nodes: Iterable[CopySource], errors: Iterable[str]) -> str:
    """Return why no node can provide a copy."""
    return "; ".join([*errors, *(f"{source.name} lags or is not healthy" for source in nodes)])
