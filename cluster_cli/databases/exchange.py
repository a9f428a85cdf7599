"""Replace the data of a running database with restored data, in steps that each node runs.

The steps are implemented in cluster_node/backup_source/exchange. A "note" is a file on the nodes that records the
progress of a restore.
"""

import json
import subprocess
from collections.abc import Callable, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.databases.live import Live
from cluster_cli.nodes import ssh
from cluster_cli.nodes.step_result import step_result
from cluster_cli.services.database.restore_note import Note, read

BACKUP_PROGRAM = "python3 -B /usr/local/lib/cluster/backup"  # on backup nodes
EXCHANGE_PROGRAM = "python3 -I /usr/local/lib/cluster/exchanger"
STEP_SECONDS, COPY_SECONDS = 900.0, 86400.0
MEGA = 1 << 20
NOTHING_CHANGED = "make the node reachable, or free disk space; nothing was changed"
HINTS = {  # if one of these steps fails, --undo does not help, so each has its own hint
    "look": NOTHING_CHANGED,
    "room": NOTHING_CHANGED,
    "forget": "fix the cause, then run the same command again",
}
DataState = dict[str, Any]  # described in cluster_node/backup_source/exchange/steps.py, Steps.state


def data_states(live: Live) -> dict[str, DataState]:
    """Return the state of the data on each node. Raises ClusterError (exit 4) if a node does not answer."""
    return live.on_all(live.nodes, lambda node: step(live, node, "look", seconds=60))


def step(live: Live, node: str, *words: str, stdin: str = "", seconds: float = STEP_SECONDS) -> dict[str, Any]:
    """Execute one step on a node and return its result. Raises ClusterError with the node's reason."""
    answer = live.run(node, f"{EXCHANGE_PROGRAM} {' '.join(words)}", stdin=stdin, seconds=seconds)
    again = "fix the cause, then run the same command again to continue, or with --undo to go back"
    hint = HINTS.get(words[0], again)
    return step_result(answer, f"step {words[0]} failed on {node}", f"database {live.name}", hint)


def find_note(states: dict[str, DataState]) -> Note | None:
    """Return the note about a restore of the whole database, from any node that has it; None if there is none."""
    notes = [note for state in states.values() if (note := read(state["note"])) and not note.node]
    return notes[0] if notes else None


def current_note(live: Live, stored: Note) -> Note | None:
    """Read the current note from the nodes that `stored` was written to. Return None if they have none."""
    return (
        read(step(live, stored.node, "look", seconds=60)["note"]) if stored.node else find_note(data_states(live))
    )


def store_note(live: Live, new_note: Note) -> Note:
    """Store a note on the restored node, or on all nodes if the whole database is restored. Return the note."""
    nodes = (new_note.node,) if new_note.node else live.nodes
    live.on_all(nodes, lambda node: step(live, node, "note", stdin=new_note.text()))
    return new_note


def restored_size(source: Host, database: str) -> dict[str, Any]:
    """Return the size (`bytes`) and server `version` of a restored backup. Raises ClusterError on failure."""
    answer = ssh.run(source, f"{BACKUP_PROGRAM} weigh {database}", timeout=60)
    if answer.rc != 0:
        raise ClusterError(
            f"{source.name} does not report what it restored",
            why=answer.err.strip()[-300:],
            hint="repeat the command, which restores the files again",
        )
    size: dict[str, Any] = json.loads(answer.out)
    return size


def stream(source: Host, live: Live, seed: str, count: int, tell: Callable[[str, str], None]) -> None:
    """Copy restored files from a backup node to a node of the database, through this machine over SSH.

    The data takes this route because database nodes accept data only from the operator. Raises ClusterError if the
    transfer fails; an incomplete copy is not used.

    Args:
        source: The backup node.
        seed: The database node that receives the files.
        count: The expected number of bytes.
        tell: A function that reports progress, called with a node and a text.
    """
    sender = pipe(source, f"{BACKUP_PROGRAM} give {live.name}", stdin=subprocess.DEVNULL)
    receiver = pipe(live.host(seed), f"{EXCHANGE_PROGRAM} receive", stdin=sender.stdout)
    assert sender.stdout is not None
    sender.stdout.close()
    while True:
        try:
            _, receiver_error = receiver.communicate(timeout=2)
            break
        except subprocess.TimeoutExpired:
            received = step(live, seed, "look", seconds=60)["coming"]
            tell(seed, f"{received // MEGA} of {count // MEGA} MB")
    sender_error = sender.stderr.read() if sender.stderr else b""
    if sender.wait() != 0 or receiver.returncode != 0:
        raise ClusterError(
            f"the restored data could not be copied to {seed}",
            where=source.name,
            why=(sender_error or receiver_error).decode(errors="replace").strip().split("\n")[-1],
            hint="run the same command again",
        )
    step(live, seed, "received", str(count))


def pipe(host: Host, command: str, stdin: Any) -> "subprocess.Popen[bytes]":
    """Start a command on a node as root, with pipes for its input and output."""
    words = [*ssh.argv(host), ssh.as_root(host, command)]
    return subprocess.Popen(words, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def step_on_all(live: Live, nodes: Sequence[str], *words: str, stdin: str = "") -> dict[str, dict[str, Any]]:
    """Execute the same step on several nodes in parallel, and return the results by node."""
    return live.on_all(nodes, lambda node: step(live, node, *words, stdin=stdin))
