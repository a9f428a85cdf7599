"""Select the database node to copy data from, or to continue replication from."""

from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.mysql import positions

State = Mapping[str, Any]  # the answer to /state (role backup_source)


def states(
    settings: Mapping[str, Any], database: Mapping[str, Any], after: str = ""
) -> tuple[dict[CopySource, State], list[str]]:
    """Return the state of each node of a database, and the errors of nodes that do not answer.

    If `after` is a position, each state also says whether the node's binary logs have all changes after it.
    """
    sources = [CopySource(settings, node) for node in database["nodes"]]
    with ThreadPoolExecutor(len(sources)) as pool:
        answers = list(pool.map(lambda source: state(source, database["domain"], after), sources))
    nodes = {
        source: answer for source, answer in zip(sources, answers, strict=True) if isinstance(answer, Mapping)
    }
    return nodes, [str(answer) for answer in answers if isinstance(answer, SourceError)]


def state(source: CopySource, domain: int, after: str = "") -> State | SourceError:
    """Return the state of a node without its local transactions, or the error."""
    try:
        answer = source.ask("/state", after=after) if after else source.ask("/state")
        return {**answer, **{name: positions.in_domain(answer[name], domain) for name in ("position", "history")}}
    except SourceError as error:
        return error


def usable(nodes: Mapping[CopySource, State]) -> list[CopySource]:
    """Return the nodes with recent data, the least loaded first. The primary comes last."""
    recent = [source for source, state in nodes.items() if state["fit"]]
    return sorted(recent, key=lambda source: (nodes[source]["primary"], nodes[source]["clients"], source.name))


def continuing(nodes: Mapping[CopySource, State], position: str) -> list[CopySource]:
    """Return the usable nodes that have reached `position` and have that position in their history."""
    return [
        source
        for source in usable(nodes)
        if positions.reaches(nodes[source]["position"], position)
        and positions.contains(nodes[source]["history"], position)
    ]


def unusable_nodes(nodes: Iterable[CopySource], errors: Iterable[str]) -> str:
    """Return why no node can provide a copy."""
    return "; ".join([*errors, *(f"{source.name} lags or is not healthy" for source in nodes)])
