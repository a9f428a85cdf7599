"""Manage the fence file: a configuration file that keeps a database server read-only, even after a restart."""

from collections.abc import Sequence

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.status import FENCE_FILES

HEADER = "# Written by `cluster db fence`; removed by `cluster db unfence`.\n"
FENCE_CONTENTS = {
    "mariadb": f"{HEADER}[mariadbd]\nread_only = ON\n",
    "mysql": f"{HEADER}[mysqld]\nsuper_read_only = ON\n",
}


def refuse_during_restore(live: LiveDatabase) -> None:
    """Refuse to remove the fence while the whole database is being restored, by raising ClusterError.

    All nodes must stay read-only during such a restore.
    """
    for result in live.on_all(live.nodes, lambda node: live.run(node, notes.READ_COMMAND)).values():
        note = notes.parse_output(result.out)
        if note and not note.node and note.phase in notes.NO_WRITE_PHASES:
            raise refusal_error(f"{live.name} cannot be unfenced now", notes.describe(note), "see: cluster status")


def is_fenced(live: LiveDatabase) -> bool:
    """Return whether any node has the fence file."""
    results = collect_outcomes(live, live.nodes, f"test -e {FENCE_FILES[live.database.engine]}")
    return any(result.rc == 0 for result in results.values())


def write_fence(live: LiveDatabase, nodes: Sequence[str]) -> None:
    """Write the fence file on these nodes. Raises ClusterError if that fails."""
    path = FENCE_FILES[live.database.engine]
    command = f"cat > {path}.new && chmod 644 {path}.new && mv {path}.new {path}"  # 644, so the server can read it
    run_on_nodes(live, nodes, command, FENCE_CONTENTS[live.database.engine])


def remove_fence(live: LiveDatabase, nodes: Sequence[str]) -> None:
    """Remove the fence file from these nodes. Raises ClusterError if that fails."""
    run_on_nodes(live, nodes, f"rm -f {FENCE_FILES[live.database.engine]}", "")


def run_on_nodes(live: LiveDatabase, nodes: Sequence[str], command: str, stdin: str) -> None:
    """Run a command on all these nodes. Raises a ClusterError that names the nodes on which it failed."""
    results = {node: live.run(node, command, stdin=stdin) for node in nodes}
    if failures := [f"{node}: {result.err.strip()}" for node, result in results.items() if result.rc != 0]:
        raise refusal_error(
            "the file that makes the server read-only could not be written or removed on some nodes",
            "; ".join(failures),
            "make these nodes reachable, then repeat the command",
        )
