"""Define the restore note, a file that records the progress of restoring a backup into a running database.

The note is stored on the nodes, so that the restore can be continued or undone.
"""

import json
import shlex
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, fields
from typing import Any

PATH = "/var/lib/cluster/restore.json"
READ_COMMAND = f"test -e {PATH} && echo restore $(cat {PATH})"
# The phases of a restore, in order:
# - RESTORING: the data is being replaced.
# - JOINING: the first nodes copy the restored data.
# - OPENING: writes are allowed again.
# - FILLING: the remaining nodes copy the restored data.
# - RESTORED: the restore is complete.
RESTORING, JOINING, OPENING, FILLING, RESTORED = "restoring", "joining", "opening", "filling", "restored"
# The phases of an undo, in order:
# - UNDOING: the old data is being put back.
# - REOPENING: the nodes start again.
# - UNDONE: the undo is complete.
UNDOING, REOPENING, UNDONE = "undoing", "reopening", "undone"
REPLACING_PHASES = (RESTORING, UNDOING)  # the data is being replaced, so no server may be started
NO_WRITE_PHASES = (*REPLACING_PHASES, JOINING)  # no writes are allowed in these phases
FINISHED_PHASES = (RESTORED, UNDONE)


@dataclass(frozen=True)
class Note:
    """The state of a restore.

    Attributes:
        database: The name of the database.
        phase: One of the phases above.
        seed: The node that gets the restored data first. The other nodes copy the data from that node.
        source: The backup node that provides the backup.
        to: The time or position to which the data is restored, as text for messages.
        at: The value of the option `--at` of `cluster restore`.
        backup: The value of the option `--backup` of `cluster restore`.
        sequence: The first GTID sequence number after the restore; 0 while it is unknown.
        fenced: Whether the database was fenced (deliberately kept from accepting writes) before the restore.
        began: When the restore began, in ISO 8601 format.
        node: The node that is restored; empty if the whole database is restored.
        group: The Galera group of the restored data. Restoring a whole Galera database creates a new group.
        seqno: The sequence number of the restored data in that Galera group.
        spent: Only for MySQL: the GTIDs that new writes must not reuse after the restore (see
            operations/backups/gtid_numbers.py).
        unspent: Only for MySQL: the GTIDs that new writes must not reuse after an undo, because writes to the
            restored data might have used them.
    """

    database: str
    phase: str
    seed: str
    source: str
    to: str
    at: str = ""
    backup: str = ""
    sequence: int = 0
    fenced: bool = False
    began: str = ""
    node: str = ""
    group: str = ""
    seqno: int = 0
    spent: str = ""
    unspent: str = ""

    def to_json(self) -> str:
        """Return the note as JSON."""
        return json.dumps(asdict(self))


def from_document(document: Mapping[str, Any] | None) -> Note | None:
    """Return the note in a JSON document; None if the document is empty. Unknown, newer fields are ignored."""
    if not document:
        return None
    names = {field.name for field in fields(Note)}
    return Note(**{name: value for name, value in document.items() if name in names})


def parse_output(output: str) -> Note | None:
    """Parse the note from the output of READ_COMMAND. Other lines of the output are ignored."""
    line = next((candidate for candidate in output.splitlines() if candidate.startswith("restore {")), "")
    try:
        return from_document(json.loads(line.removeprefix("restore "))) if line else None
    except (ValueError, TypeError):
        return None


def most_important(notes: Iterable[Note]) -> Note | None:
    """Return the most important of several notes.

    A restore of the whole database ranks above a restore of one node. Within each of these kinds, an unfinished
    restore ranks above a finished one.
    """
    return min(notes, key=lambda note: (bool(note.node), note.phase in FINISHED_PHASES), default=None)


def next_command(database: str, phase: str, node: str) -> str:
    """Return the command that continues an interrupted restore. `node` is empty for the whole database."""
    command = f"cluster restore {shlex.quote(database)}"
    if node:
        command += f" --node {shlex.quote(node)}"
    elif phase not in (UNDOING, REOPENING):
        command += " --to cluster"
    return f"{command} --undo" if phase in (UNDOING, REOPENING) else command


def describe(note: Note) -> str:
    """Describe the state of a restore in a sentence that begins with the database's name."""
    return f"{note.database} {describe_progress(note)}"


def describe_progress(note: Note) -> str:
    """Describe the state of a restore and the next step, in text that can follow the database's name."""
    name = shlex.quote(note.database)
    if note.node:
        return describe_node_progress(note, f"cluster restore {name} --node {shlex.quote(note.node)}")
    if note.phase == RESTORED:
        kept = "the old data is kept"
        return (
            f"was restored to {note.to}; {kept}; to delete it: cluster restore {name} --delete-previous; "
            f"to go back: cluster restore {name} --undo"
        )
    if note.phase == UNDONE:
        return (
            "has its old data again; the restored data is kept; "
            f"to delete it: cluster restore {name} --delete-previous"
        )
    if note.phase == FILLING:
        return (
            f"was restored to {note.to} and is in use, but not all its nodes have the data yet; "
            f"to continue: cluster restore {name} --to cluster; to go back: cluster restore {name} --undo"
        )
    if note.phase in (UNDOING, REOPENING):
        return f"has an interrupted undo of a restore; to continue: cluster restore {name} --undo"
    return (
        f"has an interrupted restore to {note.to}; to continue: cluster restore {name} --to cluster; "
        f"to go back: cluster restore {name} --undo"
    )


def describe_node_progress(note: Note, command: str) -> str:
    """Like `describe_progress`, but for the restore of one node. `command` is the restore command."""
    if note.phase == RESTORED:
        return (
            f"had its node {note.node} restored from a backup; the old data is kept; "
            f"to delete it: {command} --delete-previous; to go back: {command} --undo"
        )
    if note.phase == UNDONE:
        return (
            f"has the old data on {note.node} again; the restored data is kept; "
            f"to delete it: {command} --delete-previous"
        )
    if note.phase == UNDOING:
        return f"has an interrupted undo of the restore of {note.node}; to continue: {command} --undo"
    return f"has an interrupted restore of {note.node}; to continue: {command}; to go back: {command} --undo"
