"""The fence of a database: a configuration file that makes the server read-only, also after a restart."""

from collections.abc import Sequence

from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.status import FENCES

HEADER = "# Written by `cluster db fence`; removed by `cluster db unfence`.\n"
TEXTS = {
    "mariadb": f"{HEADER}[mariadbd]\nread_only = ON\n",
    "mysql": f"{HEADER}[mysqld]\nsuper_read_only = ON\n",
}


def refuse_half_restored(live: Live) -> None:
    """Raise ClusterError if the whole database is being restored, because all nodes must then stay read-only."""
    for answer in live.on_all(live.nodes, lambda node: live.run(node, notes.QUESTION)).values():
        note = notes.parse_answer(answer.out)
        if note and not note.node and note.phase in notes.SHUT:
            raise refused(f"{live.name} cannot be unfenced now", notes.sentence(note), "see: cluster status")


def is_fenced(live: Live) -> bool:
    """Return whether any node has the configuration file of the fence."""
    marks = outcomes(live, live.nodes, f"test -e {FENCES[live.database.engine]}")
    return any(answer.rc == 0 for answer in marks.values())


def write_fence(live: Live, nodes: Sequence[str]) -> None:
    """Write the configuration file of the fence on these nodes. Raises ClusterError if that fails."""
    path = FENCES[live.database.engine]
    put = f"cat > {path}.new && chmod 644 {path}.new && mv {path}.new {path}"  # 644, so the server can read it
    run_on_nodes(live, nodes, put, TEXTS[live.database.engine])


def remove_fence(live: Live, nodes: Sequence[str]) -> None:
    """Remove the configuration file of the fence from these nodes. Raises ClusterError if that fails."""
    run_on_nodes(live, nodes, f"rm -f {FENCES[live.database.engine]}", "")


def run_on_nodes(live: Live, nodes: Sequence[str], command: str, text: str) -> None:
    """Run a command on all these nodes. Raises ClusterError with the nodes on which it failed."""
    answers = {node: live.run(node, command, stdin=text) for node in nodes}
    if failures := [f"{node}: {answer.err.strip()}" for node, answer in answers.items() if answer.rc != 0]:
        raise refused(
            "the file that makes the server read-only could not be written or removed on some nodes",
            "; ".join(failures),
            "make the node reachable, then run this again",
        )
