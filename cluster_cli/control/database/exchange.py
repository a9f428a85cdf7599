"""Replace the data of a running database with restored data, by running steps on its nodes.

The steps are implemented in cluster_node/backup_source/exchange. A "note" is a file on the nodes that records the
progress of a restore.
"""

import json
import subprocess
from collections.abc import Callable, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.nodes import ssh
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.services.database.restore_note import Note, from_document

EXCHANGE_PROGRAM = "python3 -I /usr/local/lib/cluster/exchanger"
STEP_SECONDS, COPY_SECONDS = 900.0, 86400.0
MEBIBYTE = 1 << 20
NOTHING_CHANGED_HINT = "make the node reachable, or free disk space; nothing was changed"
HINTS = {  # --undo does not help if one of these steps fails, so each has its own hint
    "look": NOTHING_CHANGED_HINT,
    "room": NOTHING_CHANGED_HINT,
    "forget": "fix the cause, then run the same command again",
}
DataState = dict[str, Any]  # described in cluster_node/backup_source/exchange/steps.py, Steps.state


def data_states(live: LiveDatabase) -> dict[str, DataState]:
    """Return the state of the data on each node. Raises ClusterError (exit 4) if a node does not respond."""
    return live.on_all(live.nodes, lambda node: run_step(live, node, "look", seconds=60))


def run_step(
    live: LiveDatabase, node: str, *args: str, stdin: str = "", seconds: float = STEP_SECONDS
) -> dict[str, Any]:
    """Execute one step on a node and return its result. If it fails, raise ClusterError with the reason."""
    result = live.run(node, f"{EXCHANGE_PROGRAM} {' '.join(args)}", stdin=stdin, seconds=seconds)
    default_hint = "fix the cause, then repeat the command to continue, or add --undo to roll back"
    hint = HINTS.get(args[0], default_hint)
    return parse_step_result(result, f"step {args[0]} failed on {node}", f"database {live.name}", hint)


def find_note(states: dict[str, DataState]) -> Note | None:
    """Return the note about a restore of the whole database, from any node that has it; None if no node does."""
    notes = [note for state in states.values() if (note := from_document(state["note"])) and not note.node]
    return notes[0] if notes else None


def current_note(live: LiveDatabase, stored: Note) -> Note | None:
    """Read the note again from the nodes on which the note `stored` was saved. Return None if they have none."""
    return (
        from_document(run_step(live, stored.node, "look", seconds=60)["note"])
        if stored.node
        else find_note(data_states(live))
    )


def store_note(live: LiveDatabase, new_note: Note) -> Note:
    """Store a note on the restored node, or on all nodes if the whole database is restored. Return the note."""
    nodes = (new_note.node,) if new_note.node else live.nodes
    live.on_all(nodes, lambda node: run_step(live, node, "note", stdin=new_note.to_json()))
    return new_note


def restored_size(source: Host, database: str) -> dict[str, Any]:
    """Return the size (`bytes`) and server `version` of a restored backup. Raises ClusterError on failure."""
    result = ssh.run(source, f"{BACKUP_PROGRAM} weigh {database}", timeout=60)
    if result.rc != 0:
        raise ClusterError(
            f"{source.name} did not report the size of the restored files",
            why=result.err.strip()[-300:],
            hint="repeat the command, which restores the files again",
        )
    size: dict[str, Any] = json.loads(result.out)
    return size


def stream_files(
    source: Host, live: LiveDatabase, seed: str, size_bytes: int, report: Callable[[str, str], None]
) -> None:
    """Copy restored files from a backup node to a node of the database, over SSH via this machine.

    The data passes through this machine because database nodes accept data only from the operator. Raises
    ClusterError if the transfer fails; an incomplete copy is not used.

    Args:
        source: The backup node.
        seed: The database node that receives the files.
        size_bytes: The expected size of the files.
        report: A function that reports progress, called with a node and a text.
    """
    sender = start_piped(source, f"{BACKUP_PROGRAM} give {live.name}", stdin=subprocess.DEVNULL)
    receiver = start_piped(live.host(seed), f"{EXCHANGE_PROGRAM} receive", stdin=sender.stdout)
    assert sender.stdout is not None
    sender.stdout.close()
    while True:
        try:
            _, receiver_error = receiver.communicate(timeout=2)
            break
        except subprocess.TimeoutExpired:
            received = run_step(live, seed, "look", seconds=60)["coming"]
            report(seed, f"{received // MEBIBYTE} of {size_bytes // MEBIBYTE} MB")
    sender_error = sender.stderr.read() if sender.stderr else b""
    if sender.wait() != 0 or receiver.returncode != 0:
        raise ClusterError(
            f"the restored data could not be copied to {seed}",
            where=source.name,
            why=(sender_error or receiver_error).decode(errors="replace").strip().split("\n")[-1],
            hint="run the same command again",
        )
    run_step(live, seed, "received", str(size_bytes))


def start_piped(host: Host, command: str, stdin: Any) -> "subprocess.Popen[bytes]":
    """Start a command on a node as root, with pipes for its input and output."""
    args = [*ssh.argv(host), ssh.as_root(host, command)]
    return subprocess.Popen(args, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def run_step_on_all(
    live: LiveDatabase, nodes: Sequence[str], *args: str, stdin: str = ""
) -> dict[str, dict[str, Any]]:
    """Execute the same step on several nodes in parallel, and return the results by node."""
    return live.on_all(nodes, lambda node: run_step(live, node, *args, stdin=stdin))
