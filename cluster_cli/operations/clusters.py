"""List the clusters that the current user has managed, from the run histories on this machine."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from platformdirs import user_state_path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.run_results import result_label
from cluster_cli.base.topology_file import read_text
from cluster_cli.runs.history import chain, past_runs
from cluster_cli.topology.syntax import UnreadableError, read

SCHEMA_VERSION = 1


def clusters_document(root: Path | None = None) -> dict[str, Any]:
    """Return the output of `cluster list -o json`. `root` is the parent of the clusters' state directories."""
    return {"schema_version": SCHEMA_VERSION, "clusters": list(used_clusters(root or user_state_path("cluster")))}


def used_clusters(root: Path) -> Iterator[dict[str, Any]]:
    """Yield each cluster with its topology file and its last run."""
    for state in sorted(root.iterdir()) if root.is_dir() else ():
        for row in past_runs.list_runs(state, 1) if state.is_dir() else ():
            path = last_topology_path(state)
            yield {
                "name": state.name,
                "topology": path,
                "exists": bool(path) and Path(path).is_file(),
                "last_run": {
                    **{key: row[key] for key in ("run", "verb", "started", "code")},
                    "result": result_label(row["code"]),
                },
            }


def known_topology(name: str) -> Path | None:
    """Return the topology file that was last used for the cluster of this name, or None if it is not known.

    Raises ClusterError if that file is gone, or now describes another cluster.
    """
    state = user_state_path("cluster") / name
    if not (text := last_topology_path(state) if state.is_dir() else ""):
        return None
    path = Path(text)
    if not path.is_file():
        why = "the file no longer exists"
    elif (current := name_in_file(path)) not in (name, None):
        why = f"the file now describes the cluster {current}"
    else:
        return path
    raise ClusterError(
        f"there is no topology file for the cluster {name}",
        where=text,
        why=why,
        hint="give the path of the cluster's directory instead of its name",
        code=Exit.USAGE,
    )


def name_in_file(path: Path) -> str | None:
    """Return the cluster's name in a topology file, or None if the file is too broken to tell."""
    try:
        return str(read(read_text(path))[0].plain["name"])
    except (UnreadableError, TypeError, KeyError):
        return None


def last_topology_path(state: Path) -> str:
    """Return the path of the topology file that was used last, or "" if the history has no such path."""
    lines = (chain.parse_record(line) for line in reversed(chain.read_lines(chain.history_path(state))))
    return next((str(line["topology"]) for line in lines if line and line.get("topology")), "")
