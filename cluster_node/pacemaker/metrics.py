"""Write Pacemaker's state as metrics. The packaged exporter would not tell whether fencing has failed."""

from collections.abc import Iterator

from cluster_node.base.metrics import Sample, write_samples
from cluster_node.pacemaker.state import Row, unfenced_nodes


def samples(state: Row, own_name: str) -> Iterator[Sample]:
    """Yield the metrics. Only a node with quorum reports on the others, because the rest may be outdated."""
    yield "quorum", {}, state.get("quorum", False)
    if state["quorum_device"] is not None:
        yield "quorum_device_up", {}, state["quorum_device"]
    for node, links in state["links"].items():
        yield from (("link_up", {"node": node, "link": link}, works) for link, works in links.items())
    for name, row in state.get("resources", {}).items():
        yield "resource_here", {"resource": name}, own_name in (row["promoted"] or row["nodes"])
        if state["quorum"] and row["kind"] != "fence device" and row["state"] != "disabled":
            yield (
                "resource_running",
                {"resource": name},
                row["state"] == "running" or (row["state"] == "unmanaged" and bool(row["nodes"])),
            )
    if state.get("quorum"):
        for node, reason in unfenced_nodes(state).items():
            yield "fencing_failed", {"node": node, "reason": " ".join(reason.split())}, 1
        for name, node in {(row["resource"], row["node"]) for row in state["failures"] if row["barred"]}:
            yield "resource_barred", {"resource": name, "node": node}, 1


def write(path: str, state: Row, own_name: str) -> None:
    """Write the file for the node exporter."""
    write_samples(path, "cluster_pacemaker", samples(state, own_name))
