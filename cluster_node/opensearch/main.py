"""Look after the OpenSearch on this node. Usage: opensearch STEP.

status            print this node's view of OpenSearch
upkeep FILE       write that view for the node exporter, and delete old indexes
healthy           succeed if this node is part of a cluster that has a manager
manager           succeed if this node is that manager
missing           print which copies are still being made; an empty string if none
settled           wait until no copy is missing
set-up MODE JSON  write the index template for these settings; with the mode `look`, only report
refill            make the receivers send their logs again
"""

import json
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.opensearch import indexes
from cluster_node.opensearch.api import request
from cluster_node.opensearch.indexes import Settings

SETTINGS = "/etc/cluster/opensearch/settings.json"
SETTLE_SECONDS = 600
NO_MAJORITY = (
    "OpenSearch finds no majority of its nodes. If most have lost their data, stop cluster-opensearch on all, "
    "delete /var/lib/cluster-opensearch/several, and run `cluster up --full`; the receivers fill the new index"
)


def status(_: Settings) -> dict[str, Any]:
    """Return this node's `state`: None, "alone" or "member". A member adds what it knows about the cluster."""
    state: dict[str, Any] = {"state": None}
    with suppress(RefusedError):
        view = request("GET", "/_cluster/state/cluster_manager_node,nodes?local=true", seconds=5)
        state["state"] = "alone"
        if manager := view["nodes"].get(view["cluster_manager_node"]):
            health, rows = request("GET", "/_cluster/health?local=true", seconds=5), indexes.listing()
            state = {
                "state": "member",
                "manager": manager["name"],
                "health": health["status"],
                "missing_copies": health["unassigned_shards"] + health["initializing_shards"],
                "records": sum(int(row["docs.count"] or 0) for row in rows),
                "bytes": sum(int(row["pri.store.size"] or 0) for row in rows),
            }
    return state


def samples(state: dict[str, Any]) -> Iterator[Sample]:
    """Yield a state as metrics."""
    yield "member", {}, state["state"] == "member"
    if state["state"] == "member":
        yield "complete", {}, state["health"] != "red"
        yield from ((name, {}, state[name]) for name in ("missing_copies", "records", "bytes"))


def upkeep(settings: Settings, path: str) -> None:
    """Write the file for the node exporter. The manager also deletes old indexes."""
    state = status(settings)
    write_samples(path, "cluster_opensearch", samples(state))
    if state.get("manager") == settings["node"]:
        indexes.expire(settings)


def healthy(settings: Settings) -> None:
    """Raise RefusedError unless this node is part of a cluster that has a manager."""
    if (state := status(settings)["state"]) != "member":
        raise RefusedError(NO_MAJORITY if state else "OpenSearch does not answer")


def manager(settings: Settings) -> None:
    """Raise RefusedError unless this node is the manager."""
    if status(settings).get("manager") != settings["node"]:
        raise RefusedError("this node is not the manager")


def missing(_: Settings) -> str:
    """Return the progress of the copies that are being made; empty if there are none."""
    rows = request(
        "GET", "/_cat/recovery?active_only=true&format=json&h=index,bytes_recovered,translog_ops_recovered"
    )
    return ", ".join(
        f"{row['index']}: {row['bytes_recovered']} and {row['translog_ops_recovered']} records copied"
        for row in rows
    )


def settled(settings: Settings) -> None:
    """Wait until this node cannot have the last copy of an index. Raises RefusedError."""

    def is_settled() -> bool:
        # Fewer replicas than are stored may be what this run is about to repair.
        return settings["replicas"] == 0 or status(settings).get("health") != "yellow"

    wait_for(is_settled, SETTLE_SECONDS, "OpenSearch still lacks replicas; see: cluster status", 2.0)


STEPS: dict[str, Callable[..., Any]] = {
    "status": status,
    "upkeep": upkeep,
    "healthy": healthy,
    "manager": manager,
    "missing": missing,
    "settled": settled,
    "set-up": lambda _, mode, text: indexes.set_up(json.loads(text), mode),
    "refill": indexes.refill,
}


def main() -> None:
    """Execute the step that the command line names."""
    settings = read_json(SETTINGS)
    run_step(__doc__, {name: partial(step, settings) for name, step in STEPS.items()})
