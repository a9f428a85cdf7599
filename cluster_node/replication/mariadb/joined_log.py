"""Join the files of a relay log into one log for mariadb-binlog.

A relay log begins a new file after any event, even within a statement. Given both files, mariadb-binlog drops that
statement's rows without an error. The format is described in "Replication Protocol" in MariaDB's documentation.
"""

import struct
from collections.abc import Iterator, Sequence
from itertools import dropwhile

MAGIC = b"\xfebin"
HEADER = struct.Struct("<4xB4xI6x")  # the type and the length of an event
TYPE_AT = 4
STOP, ROTATE, FORMAT_DESCRIPTION = 3, 4, 15


def joined(names: Sequence[str]) -> Iterator[bytes]:
    """Yield the content of one log that has the events of these files, without those that end or begin a file."""
    yield MAGIC
    for index, name in enumerate(names):
        found = events(name)
        if index:
            found = dropwhile(lambda event: event[TYPE_AT] == FORMAT_DESCRIPTION, found)
        yield from (event for event in found if event[TYPE_AT] not in (STOP, ROTATE))


def events(name: str) -> Iterator[bytes]:
    """Yield the complete events of a file. After a crash, its last event can be incomplete."""
    with open(name, "rb") as file:
        file.seek(len(MAGIC))
        while len(header := file.read(HEADER.size)) == HEADER.size:
            length = HEADER.unpack(header)[1]
            event = header + file.read(max(0, length - HEADER.size))
            if len(event) != length:
                return
            yield event
