"""Keep the files of a sender's queues a little longer than rsyslog does. Usage: log-keep [FOLDER].

rsyslog deletes a queue file as soon as it has sent the last record, although only its memory has the records that
are not acknowledged yet. So each file gets a second link, from which `log-spool` restores it. rsyslog runs this
program at least once while it reads a file.
"""

import sys
from contextlib import suppress
from pathlib import Path

STATE_FOLDER, LINKS = "/var/lib/cluster-log-sender", "sent"
RESEND_COUNT = 160  # more than `windowSize`, the number of records that can be unacknowledged
RECORD_END = b">End\n.\n"


def main() -> None:
    """Update the links of all queues."""
    for index in Path((*sys.argv[1:], STATE_FOLDER)[0]).glob("*.qi"):
        keep(index)


def numbered_files(folder: Path, queue: str) -> dict[int, Path]:
    """Return the files of a queue in a directory by their numbers, in ascending order."""
    paths = (path for path in folder.glob(f"{queue}.[0-9]*") if path.stem == queue)
    return dict(sorted((int(path.suffix[1:]), path) for path in paths if path.suffix[1:].isdigit()))


def links(index: Path) -> dict[int, Path]:
    """Return the links of a queue by the numbers of their files."""
    return numbered_files(index.parent / LINKS, index.stem)


def keep(index: Path) -> None:
    """Link a queue's new files. Of those that rsyslog has deleted, keep enough for RESEND_COUNT records."""
    (index.parent / LINKS).mkdir(exist_ok=True)
    linked, queued = links(index), numbered_files(index.parent, index.stem)
    for number in queued.keys() - linked.keys():
        with suppress(FileExistsError, FileNotFoundError):  # each queue's thread runs this program
            (index.parent / LINKS / queued[number].name).hardlink_to(queued[number])
    records = 0
    for number in sorted(linked.keys() - queued.keys(), reverse=True):
        with suppress(FileNotFoundError):
            if records > RESEND_COUNT:
                linked[number].unlink()
            else:
                records += linked[number].read_bytes().count(RECORD_END)


def restore(index: Path, number: int) -> int:
    """Put a deleted file back into a queue. Return its size, or 0 if it is there, or cannot be restored."""
    link = links(index).get(number)
    if not link or (index.parent / link.name).exists():
        return 0
    (index.parent / link.name).hardlink_to(link)
    return link.stat().st_size


def relink(index: Path) -> None:
    """Replace a queue's links after a repair, which may have replaced or removed files."""
    for link in links(index).values():
        link.unlink()
    keep(index)
