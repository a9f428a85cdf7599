"""Apply the objects of a Kubernetes cluster through one of its nodes, and move pods away from nodes."""

import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.kubernetes import sources

READY_SECONDS = 600.0  # without any progress
Step = Callable[..., dict[str, Any]]  # runs a step of cluster_node/kubernetes/steps.py, and records its actions


def apply_objects(
    step: Step, tell: Callable[[str], None], objects: Mapping[str, Any], ready: Sequence[str], *, dry: bool
) -> list[str]:
    """Apply the cluster's own objects, wait for the nodes in `ready`, and apply the user's. Return the drains."""
    step("nodes")
    step("apply", name="the cluster's own objects", text=objects["own"])
    step("addons")
    if not objects["ingress_nodes"]:
        step("remove ingress")
    if ready and not dry:
        question = {"present": ready, "ingress_nodes": objects["ingress_nodes"]}
        wait(lambda: step("waiting for", **question)["left"], tell, "not ready:", READY_SECONDS)
    for name, text in sources.manifests(objects["manifests"]):
        step("apply", name=name, text=text)
    for row in objects["charts"]:
        tell(f"checking the chart {row['name']}")
        step("chart", chart=sources.chart(row))
    nodes = step("to drain")
    for node in () if dry else nodes["busy"]:
        drain(step, tell, node, objects["drain_seconds"])
    for node in () if dry else nodes["departed"]:
        step("forget", name=node)
    return [
        *(f"move the pods of {node}" for node in nodes["busy"]),
        *(f"remove {node}" for node in nodes["departed"]),
    ]


def drain(step: Step, tell: Callable[[str], None], node: str, seconds: float) -> None:
    """Evict a node's pods. Raises ClusterError if none has left for `seconds`."""

    def remaining() -> list[str]:
        answer = step("drain", name=node)
        reasons = ["(a disruption budget allows no eviction)"] if answer["budget"] and answer["left"] else []
        return [*answer["left"], *reasons]

    tell(f"moving the pods of {node}")
    try:
        wait(remaining, tell, f"still on {node}:", seconds)
    except ClusterError as error:
        hint = (
            f"make room for them or loosen their budget, and repeat the command; or: cluster node undrain {node}"
        )
        raise ClusterError(error.what, hint=error.hint or hint) from None


def wait(remaining: Callable[[], list[str]], tell: Callable[[str], None], label: str, seconds: float) -> None:
    """Wait until nothing remains, and show what does. Raises ClusterError if the list stops getting shorter."""
    shortest, deadline, shown = None, 0.0, None
    while left := remaining():
        if shortest is None or len(left) < shortest:
            shortest, deadline = len(left), time.monotonic() + seconds
        if time.monotonic() > deadline:
            raise ClusterError(f"after {seconds:g} s, {label} {', '.join(left)}")
        if left != shown:
            tell(f"{label} {', '.join((shown := left)[:6])}")
        time.sleep(1)
