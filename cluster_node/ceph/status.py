"""Describe the state of Ceph for `cluster status`, for metrics, and as the progress of a run."""

import json
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module

from cluster_node.base.errors import RefusedError
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.ceph import osds, s3
from cluster_node.ceph.existing import CONFIGURATION
from cluster_node.ceph.tools import METRIC, METRICS_FILE, Row, ask

STATUS_SECONDS = 4
HEALTH = ("HEALTH_OK", "HEALTH_WARN", "HEALTH_ERR")
MOVING = ("recover", "backfill", "peering", "activating", "creating", "unknown", "laggy")


def groups(pg_map: Row) -> Row:
    """Return how many placement groups there are, and how many are inactive, not clean, or at work."""
    rows = [(row["state_name"], row["count"]) for row in pg_map.get("pgs_by_state", ())]
    return {
        "total": pg_map["num_pgs"],
        "inactive": sum(count for state, count in rows if "active" not in state.split("+") or "stale" in state),
        "unclean": sum(count for state, count in rows if "clean" not in state or "remapped" in state),
        "moving": sum(count for state, count in rows if any(word in state for word in MOVING)),
    }


def answers(*commands: str) -> list[Row]:
    """Return the monitors' answers. Raises RefusedError without a quorum. This is far faster than `ceph`."""
    rados = import_module("rados")
    limits = dict.fromkeys(("client_mount_timeout", "rados_mon_op_timeout"), str(STATUS_SECONDS))
    try:
        with rados.Rados(conffile=CONFIGURATION, conf=limits) as cluster:
            replies = [cluster.mon_command(json.dumps({"prefix": it, "format": "json"}), b"") for it in commands]
        return [json.loads(reply[1]) for reply in replies]
    except (rados.Error, ValueError) as error:
        raise RefusedError(f"the monitors do not answer: {error}") from None


def cluster_state() -> Row:
    """Return the state of the cluster. Raises RefusedError without a quorum."""
    state, manager, tree = answers("status", "mgr stat", "osd tree")
    pg_map, ranks = state["pgmap"], state["fsmap"].get("by_rank", ())
    return {
        "health": state["health"]["status"],
        "checks": {
            code: row["summary"]["message"] for code, row in state["health"]["checks"].items() if not row["muted"]
        },
        "quorum": state["quorum_names"],
        "manager": manager["active_name"] if manager["available"] else None,
        "metadata_server": next((row["name"] for row in ranks if row["status"] == "up:active"), None),
        "osds": [
            {"id": row["id"], "node": row["node"], "up": row["status"] == "up"} for row in osds.rows_of(tree)
        ],
        "placement_groups": groups(pg_map),
        "objects_to_copy": pg_map.get("degraded_objects", 0) + pg_map.get("misplaced_objects", 0),
        "used_bytes": pg_map["bytes_used"],
        "total_bytes": pg_map["bytes_total"],
    }


def describe(settings: Row) -> Row:
    """Return the state of this node, and on a monitor that of the cluster, if it has a quorum."""
    found: Row = {"disks": osds.activated(), "gateway": "rgw" in settings["daemons"] and s3.answers(settings)}
    if "mon" in settings["daemons"]:
        with suppress(RefusedError):
            found["cluster"] = cluster_state()
    return found


def recovery(settings: Row) -> str:
    """Return what is left of the recovery, or of the move from the OSDs that leave; empty if nothing is."""
    needed, pg_map = ", ".join(osds.needed(settings)), ask("status")["pgmap"]
    counts, objects = groups(pg_map), pg_map.get("degraded_objects", 0) + pg_map.get("misplaced_objects", 0)
    if not (needed or (settings["is_first"] and (counts["moving"] or counts["inactive"]))):
        return ""
    text = f"{counts['total'] - counts['unclean']} of {counts['total']} placement groups are clean"
    return (
        text + (f", {objects} objects to copy" if objects else "") + (f"; Ceph needs {needed}" if needed else "")
    )


def metrics(state: Row | None) -> Iterator[Sample]:
    """Yield the metrics of the cluster's state."""
    yield "has_quorum", {}, state is not None
    if state:
        yield "health", {}, HEALTH.index(state["health"])
        yield "monitors_in_quorum", {}, len(state["quorum"])
        yield from (("check", {"check": code}, 1) for code in state["checks"])
        yield from (("osd_up", {"osd": row["id"], "node": row["node"]}, row["up"]) for row in state["osds"])
        yield from (("placement_groups", {"state": key}, it) for key, it in state["placement_groups"].items())
        yield from ((key, {}, state[key]) for key in ("objects_to_copy", "used_bytes", "total_bytes"))


def disk_metrics() -> Iterator[Sample]:
    """Yield how full each OSD is. Only an active manager knows that."""
    with suppress(RefusedError):
        tree, usage = answers("osd tree", "osd df")
        nodes = {row["id"]: row["node"] for row in osds.rows_of(tree)}
        for row in (row for row in usage["nodes"] if row["kb"] and row["id"] in nodes):
            yield (
                "osd_used_ratio",
                {"osd": row["id"], "node": nodes[row["id"]]},
                round(row["kb_used"] / row["kb"], 4),
            )


def write_metrics(settings: Row) -> None:
    """Write the file for the node exporter."""
    state = describe(settings).get("cluster")
    write_samples(METRICS_FILE, METRIC, (*metrics(state), *(disk_metrics() if state and state["manager"] else ())))
