"""The note about a restore of a running database. Nodes keep it so that the restore can be continued or undone."""

import json
import shlex
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, fields
from typing import Any

PATH = "/var/lib/cluster/restore.json"
QUESTION = f"test -e {PATH} && echo restore $(cat {PATH})"
# The phases of a restore, in order: the data is replaced; the first nodes copy the restored data; writes are
# allowed again; the remaining nodes copy the data; the restore is complete.
RESTORING, JOINING, OPENING, FILLING, RESTORED = "restoring", "joining", "opening", "filling", "restored"
# The phases of an undo, in order: the old data is put back; the nodes start again; the undo is complete.
UNDOING, REOPENING, UNDONE = "undoing", "reopening", "undone"
HALF = (RESTORING, UNDOING)  # phases in which data is being replaced, so no server may be started
SHUT = (*HALF, JOINING)  # phases in which no writes are allowed
ENDED = (RESTORED, UNDONE)


@dataclass(frozen=True)
class Note:
    """The state of a restore.

    Attributes:
        database: The name of the database.
        phase: One of the phases above.
        seed: The node that gets the restored data first. The other nodes copy the data from it.
        source: The backup node that provides the backup.
        to: The time or position that is restored, as text for messages.
        at: The value of the option `--at` of `cluster restore`.
        backup: The value of the option `--backup` of `cluster restore`.
        sequence: The first GTID sequence number after the restore; 0 while it is unknown.
        fenced: Whether the database was fenced before the restore.
        began: When the restore began, in ISO 8601 format.
        node: The node that is restored; empty if the whole database is restored.
        group: The Galera group of the restored data. If a whole Galera database is restored, it is the new group.
        seqno: The sequence number of the restored data in that Galera group.
        spent: Only for MySQL: the GTIDs that must not be used again in the restored history (see
            operations/backups/gtid_numbers.py).
        unspent: Only for MySQL: the GTIDs that must not be used again after an undo, because the restored history
            may have used them.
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

    def text(self) -> str:
        """Return the note as JSON."""
        return json.dumps(asdict(self))


def read(document: Mapping[str, Any] | None) -> Note | None:
    """Return a node's note; None if there is none. Fields of a newer version are ignored."""
    if not document:
        return None
    names = {each.name for each in fields(Note)}
    return Note(**{name: value for name, value in document.items() if name in names})


def parse_answer(text: str) -> Note | None:
    """Return the note in the output of QUESTION. Other lines of the output are ignored."""
    line = next((each for each in text.splitlines() if each.startswith("restore {")), "")
    try:
        return read(json.loads(line.removeprefix("restore "))) if line else None
    except (ValueError, TypeError):
        return None


def told(notes: Iterable[Note]) -> Note | None:
    """Return the most important of several notes.

    A note on the whole database comes before a note on one node, and an unfinished restore before a finished one.
    """
    return min(notes, key=lambda note: (bool(note.node), note.phase in ENDED), default=None)


def next_command(database: str, phase: str, node: str) -> str:
    """Return the command that continues an interrupted restore of `node`; of the database if `node` is empty."""
    command = f"cluster restore {shlex.quote(database)}"
    if node:
        command += f" --node {shlex.quote(node)}"
    elif phase not in (UNDOING, REOPENING):
        command += " --to cluster"
    return f"{command} --undo" if phase in (UNDOING, REOPENING) else command


def sentence(note: Note) -> str:
    """Return a note as a sentence about the database."""
    return f"{note.database} {predicate(note)}"


def predicate(note: Note) -> str:
    """Return a note as a sentence without its subject, the database."""
    name = shlex.quote(note.database)
    if note.node:
        return node_predicate(note, f"cluster restore {name} --node {shlex.quote(note.node)}")
    if note.phase == RESTORED:
        kept = "the old data is kept"
        return f"was restored to {note.to}; {kept}: cluster restore {name} --delete-previous, or --undo"
    if note.phase == UNDONE:
        return f"has its old data again; the restored data is kept: cluster restore {name} --delete-previous"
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


def node_predicate(note: Note, verb: str) -> str:
    """Return a note on a single node as a sentence without its subject. `verb` is the restore command."""
    if note.phase == RESTORED:
        return f"has {note.node} restored from a backup; the old data is kept: {verb} --delete-previous, or --undo"
    if note.phase == UNDONE:
        return f"has {note.node} on its old data again; the restored data is kept: {verb} --delete-previous"
    if note.phase == UNDOING:
        return f"has an interrupted undo of the restore of {note.node}; to continue: {verb} --undo"
    return f"has an interrupted restore of {note.node}; to continue: {verb}; to go back: {verb} --undo"
