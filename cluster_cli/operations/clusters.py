"""List the clusters that the current user has managed, from the run histories on this machine."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from platformdirs import user_state_path

from cluster_cli.base.run_results import result
from cluster_cli.runs.history import chain, past_runs

SCHEMA_VERSION = 1


def document(root: Path | None = None) -> dict[str, Any]:
    """Return the document of `cluster list -o json`. `root` contains the state directory of each cluster."""
    return {"schema_version": SCHEMA_VERSION, "clusters": list(used_clusters(root or user_state_path("cluster")))}


def used_clusters(root: Path) -> Iterator[dict[str, Any]]:
    """Yield each cluster with its topology file and its last run."""
    for state in sorted(root.iterdir()) if root.is_dir() else ():
        for row in past_runs.rows(state, 1) if state.is_dir() else ():
            path = topology_of(state)
            yield {
                "name": state.name,
                "topology": path,
                "exists": bool(path) and Path(path).is_file(),
                "last_run": {
                    **{key: row[key] for key in ("run", "verb", "started", "code")},
                    "result": result(row["code"]),
                },
            }


def topology_of(state: Path) -> str:
    """Return the topology file of the last run; empty if the history does not contain it."""
    lines = (chain.parsed(line) for line in reversed(chain.read(chain.history_path(state))))
    return next((str(line["topology"]) for line in lines if line and line.get("topology")), "")
