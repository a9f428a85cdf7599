"""Repair rsyslog's queues on the disk before rsyslog starts, in case it was killed.

A queue consists of the files NAME.00000001 and so on, and of the index NAME.qi, which has the positions at which
rsyslog writes and reads. Killing rsyslog 8.2302 can cause three problems:

- The index may point to a file that was already sent and removed. rsyslog would then discard the whole queue.
- After the write position, there may be bytes of a record that is not in the queue yet. rsyslog reads that record
  from the journal again and overwrites those bytes. If some old bytes remain after the new record, rsyslog would
  mistake them for a record, and lose the next one.
- rsyslog kept only in memory which records were sent but not acknowledged. So the last ones must be sent again.

A full disk can also leave an empty index. It is then built again from the queue's files.

Usage: log-spool FOLDER
"""

import os
import re
import sys
from pathlib import Path

SENT_AGAIN = 8  # this many of the last sent records are sent again
OBJECT = b"<Obj:1:strm:"
FIELD = re.compile(rb"^\+(iQueueSize|iCurrFNum|iCurrOffs|strtOffs):2:\d+:(\d+):$", re.MULTILINE)
BEGIN, END = b"<Obj:1:msg:1:\n", b">End\n.\n"
PROPERTY = re.compile(rb"\+\w+:\d+:(\d+):")
STREAM = (
    b"<Obj:1:strm:1:\n+iCurrFNum:2:1:0:\n+pszFName:1:%d:%s:\n+iMaxFiles:2:8:10000000:\n+bDeleteOnClose:2:1:%d:\n"
    b"+sType:2:1:1:\n+tOperationsMode:2:1:%d:\n+tOpenMode:2:3:384:\n+iCurrOffs:2:1:0:\n+inode:2:1:0:\n"
    b"+strtOffs:2:1:0:\n+bPrevWasNL:2:1:0:\n>End\n.\n"
)
HEAD = b"<OPB:1:qqueue:1:\n+iQueueSize:2:1:0:\n+tVars.disk.sizeOnDisk:2:%d:%d:\n>End\n.\n"
READ, WRITE = 1, 2  # values of tOperationsMode


def main() -> None:
    """Repair all queues in a directory."""
    for index in sorted(Path(sys.argv[1]).glob("*.qi")):
        try:
            message = repair(index) if index.stat().st_size else rebuild(index)
        except (OSError, ValueError, KeyError) as error:  # leave the queue as it is; rsyslog tries to use it
            message = f"{index} cannot be read: {error!r}"
        if message:
            print(message, flush=True)


def repair(index: Path) -> str:
    """Repair a queue. Return a message if rsyslog would have lost all of it, otherwise an empty text."""
    head, writes, reads = index.read_bytes().split(OBJECT)
    write, read = fields(writes), fields(reads)
    truncate(index, write[b"iCurrFNum"], write[b"iCurrOffs"])
    files, first, message = queue_files(index), read[b"iCurrFNum"], ""
    if first in files:
        again = last_records(files[first], read[b"iCurrOffs"])
        offset = min(again, default=read[b"iCurrOffs"])
        head = with_fields(head, iQueueSize=fields(head)[b"iQueueSize"] + len(again))
        reads = with_fields(reads, iCurrOffs=offset, strtOffs=offset)
    elif files:
        # The index still counts the records of the removed file. rsyslog reports them as lost, and corrects the
        # count.
        message = (
            f"{index.stem} starts in file {min(files)}: file {first} was sent, even if rsyslog reports a loss"
        )
        reads = with_fields(reads, iCurrFNum=min(files), iCurrOffs=0, strtOffs=0)
    replace(index, OBJECT.join((head, writes, reads)))
    return message


def replace(path: Path, content: bytes) -> None:
    """Replace the content of a file in one step."""
    draft = path.with_suffix(".new")
    draft.write_bytes(content)
    draft.replace(path)


def rebuild(index: Path) -> str:
    """Write the index of a queue whose files are all sent from the start, and return a message."""
    files, count, rest = dict(sorted(queue_files(index).items())), 0, b""
    for path in files.values():
        data = path.read_bytes()
        records, rest = complete_records(rest + data)
        count += len(records)
        if (kept := b"".join(records)) != data:
            replace(path, kept)
    if not count:
        for path in (*files.values(), index):
            path.unlink()
        return ""
    name, size = index.stem.encode(), sum(path.stat().st_size for path in files.values())
    head = with_fields(HEAD % (len(str(size)), size), iQueueSize=count)
    end = files[max(files)].stat().st_size
    writes = with_fields(STREAM % (len(name), name, False, WRITE), iCurrFNum=max(files), iCurrOffs=end)
    reads = with_fields(STREAM % (len(name), name, True, READ), iCurrFNum=min(files))
    replace(index, head + writes + reads)
    return f"{index.stem} had lost its index, so its {count} records are sent again"


def complete_records(data: bytes) -> tuple[list[bytes], bytes]:
    """Return the complete records in a part of a queue, and the bytes after the last one."""
    records, done, offset = [], 0, 0
    while (offset := data.find(BEGIN, offset)) >= 0:
        if end := record_end(data, offset):
            records.append(data[offset:end])
            done = end
        offset = end or offset + 1
    return records, data[done:]


def fields(text: bytes) -> dict[bytes, int]:
    """Return the counts and positions in a part of an index."""
    return {name: int(value) for name, value in FIELD.findall(text)}


def with_fields(text: bytes, **values: int) -> bytes:
    """Return a part of an index with the given fields set to new values."""

    def field(match: re.Match[bytes]) -> bytes:
        value = b"%d" % values.get(match[1].decode(), int(match[2]))
        return b"+%s:2:%d:%s:" % (match[1], len(value), value)

    return FIELD.sub(field, text)


def truncate(index: Path, number: int, offset: int) -> None:
    """Remove everything after the write position, which is at `offset` in the queue file with this number."""
    for other, path in queue_files(index).items():
        if other > number:
            path.unlink()
        elif other == number and path.stat().st_size > offset:
            os.truncate(path, offset)


def queue_files(index: Path) -> dict[int, Path]:
    """Return the files of a queue by their numbers."""
    return {int(path.suffix[1:]): path for path in index.parent.glob(f"{index.stem}.[0-9]*")}


def last_records(path: Path, end: int) -> list[int]:
    """Return the offsets of the last records before `end`, or no offsets if the file starts within a record."""
    data, offsets, offset = path.read_bytes()[:end], [], 0
    while offset < end:
        offsets.append(offset)
        after = record_end(data, offset)
        if after is None:
            return []
        offset = after
    return offsets[-SENT_AGAIN:]


def record_end(data: bytes, offset: int) -> int | None:
    """Return the end of the record that starts at an offset, or None if no complete record starts there.

    Each value in a record is preceded by its length, which is used to skip it.
    """
    if not data.startswith(BEGIN, offset):
        return None
    offset += len(BEGIN)
    while match := PROPERTY.match(data, offset):
        offset = match.end() + int(match[1]) + len(b":\n")
    return offset + len(END) if data.startswith(END, offset) else None
