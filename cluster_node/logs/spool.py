"""Repair rsyslog's disk queues before rsyslog starts.

A queue consists of numbered files (NAME.00000001 and so on) and an index (NAME.qi). The index has rsyslog's write
position and read position. The sender is always stopped by killing it, which can cause three problems:

- The index may point to a file that was already sent and removed. rsyslog would then discard the whole queue.
- Beyond the write position, a file can have bytes of a record that the index does not count yet. After the
  restart, rsyslog reads that record from the journal again, and writes it over those bytes. If some old bytes
  remained after the newly written record, rsyslog would mistake them for a record, and lose the next real record.
- rsyslog forgets which of the sent records were not acknowledged, because it tracks that only in memory. So the
  last records must be sent again, even if their file is already deleted (see sent_files.py).

A full disk can also leave an empty index. This program then rebuilds the index from the queue's files.

Usage: log-spool FOLDER
"""

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from cluster_node.logs import sent_files
from cluster_node.logs.sent_files import RECORD_END, RESEND_COUNT

STREAM_MARKER = b"<Obj:1:strm:"
FIELD = re.compile(
    rb"^\+(iQueueSize|tVars\.disk\.sizeOnDisk|iCurrFNum|iCurrOffs|strtOffs):2:\d+:(\d+):$", re.MULTILINE
)
RECORD_BEGIN, SIZE_ON_DISK = b"<Obj:1:msg:1:\n", "tVars.disk.sizeOnDisk"
PROPERTY = re.compile(rb"\+\w+:\d+:(\d+):")
STREAM_TEMPLATE = (
    b"<Obj:1:strm:1:\n+iCurrFNum:2:1:0:\n+pszFName:1:%d:%s:\n+iMaxFiles:2:8:10000000:\n+bDeleteOnClose:2:1:%d:\n"
    b"+sType:2:1:1:\n+tOperationsMode:2:1:%d:\n+tOpenMode:2:3:384:\n+iCurrOffs:2:1:0:\n+inode:2:1:0:\n"
    b"+strtOffs:2:1:0:\n+bPrevWasNL:2:1:0:\n>End\n.\n"
)
HEAD_TEMPLATE = b"<OPB:1:qqueue:1:\n+iQueueSize:2:1:0:\n+tVars.disk.sizeOnDisk:2:%d:%d:\n>End\n.\n"
READ, WRITE = 1, 2  # values of tOperationsMode
TAIL_BYTES = 256 << 10
Position = tuple[int, int]  # the number of a file, and an offset in it


def main() -> None:
    """Repair all queues in a directory."""
    for index in sorted(Path(sys.argv[1]).glob("*.qi")):
        try:
            message = repair(index) if index.stat().st_size else rebuild(index)
            sent_files.relink(index)
        except (OSError, ValueError, KeyError) as error:  # leave the queue as it is; rsyslog tries to use it
            message = f"{index} cannot be read: {error!r}"
        if message:
            print(message, flush=True)


def repair(index: Path) -> str:
    """Repair a queue. Return a message if rsyslog would have discarded the whole queue, otherwise ""."""
    head, write_stream, read_stream = index.read_bytes().split(STREAM_MARKER)
    write_fields, read_fields = parse_fields(write_stream), parse_fields(read_stream)
    truncate(index, write_fields[b"iCurrFNum"], write_fields[b"iCurrOffs"])
    position, message = (read_fields[b"iCurrFNum"], read_fields[b"iCurrOffs"]), ""
    if position[0] in sent_files.links(index) | (files := queue_files(index)):
        head, position = rewind(index, head, position)
    elif files:
        # The index points to a file that was sent and removed, and still counts that file's records. rsyslog
        # reports those records as lost, and corrects the count.
        message = (
            f"queue {index.stem} resumes at file {min(files)}. "
            f"File {position[0]} was already sent, even if rsyslog reports it as lost"
        )
        position = (min(files), 0)
    read_stream = with_fields(read_stream, iCurrFNum=position[0], iCurrOffs=position[1], strtOffs=position[1])
    replace_file(index, STREAM_MARKER.join((head, write_stream, read_stream)))
    replace_file(index.with_suffix(".start"), b"%d %d" % position)
    return message


def rewind(index: Path, head: bytes, position: Position) -> tuple[bytes, Position]:
    """Put the last sent records back into a queue. Return the head of the index, and the read position."""
    resent = last_records(index, position)
    first, fields = min(resent, default=position), parse_fields(head)
    restored = sum(sent_files.restore(index, number) for number in range(first[0], position[0] + 1))
    size = {SIZE_ON_DISK: fields[SIZE_ON_DISK.encode()] + restored}
    return with_fields(head, iQueueSize=fields[b"iQueueSize"] + len(resent), **size), first


def last_records(index: Path, end: Position) -> list[Position]:
    """Return the positions of the last records before `end` that the previous run of rsyslog has sent."""
    marker = index.with_suffix(".start")
    start = tuple(map(int, marker.read_bytes().split())) if marker.exists() else ()
    files, data, beginnings = sent_files.links(index) | queue_files(index), b"", []
    first = end[0]
    while first - 1 in files:
        first -= 1
    for number in range(first, end[0] + 1):
        beginnings.append((len(data), number))
        data += files[number].read_bytes()[: end[1] if number == end[0] else None]
    found = []
    for offset in last_offsets(data):
        beginning, number = max(row for row in beginnings if row[0] <= offset)
        found.append((number, offset - beginning))
    return [position for position in found if position >= start]


def last_offsets(data: bytes) -> list[int]:
    """Return where the last RESEND_COUNT records begin. Parsing is slow, so it first tries the end of the data."""
    for skipped in (max(0, len(data) - TAIL_BYTES), 0):
        offsets = [skipped + begin for begin, _ in record_spans(data[skipped:])]
        if not skipped or len(offsets) > 2 * RESEND_COUNT:  # the first ones can be text within a record
            break
    return offsets[-RESEND_COUNT:]


def replace_file(path: Path, content: bytes) -> None:
    """Replace the content of a file atomically."""
    temp_path = path.with_suffix(".new")
    temp_path.write_bytes(content)
    temp_path.replace(path)


def rebuild(index: Path) -> str:
    """Rebuild a queue's index so that all its records are sent again, and return a message."""
    index.with_suffix(".start").unlink(missing_ok=True)
    for number in sent_files.links(index):
        sent_files.restore(index, number)
    files, count, remainder = queue_files(index), 0, b""
    for path in files.values():
        data = path.read_bytes()
        records, remainder = complete_records(remainder + data)
        count += len(records)
        if (intact := b"".join(records)) != data:
            replace_file(path, intact)
    if not count:
        for path in (*files.values(), index):
            path.unlink()
        return ""
    name, size = index.stem.encode(), sum(path.stat().st_size for path in files.values())
    head = with_fields(HEAD_TEMPLATE % (len(str(size)), size), iQueueSize=count)
    end = files[max(files)].stat().st_size
    write_stream = with_fields(
        STREAM_TEMPLATE % (len(name), name, False, WRITE), iCurrFNum=max(files), iCurrOffs=end
    )
    read_stream = with_fields(STREAM_TEMPLATE % (len(name), name, True, READ), iCurrFNum=min(files))
    replace_file(index, head + write_stream + read_stream)
    return f"queue {index.stem} had lost its index, so its {count} records will be sent again"


def complete_records(data: bytes) -> tuple[list[bytes], bytes]:
    """Return the complete records in a part of a queue, and the bytes after the last one."""
    spans = list(record_spans(data))
    return [data[begin:end] for begin, end in spans], data[spans[-1][1] if spans else 0 :]


def record_spans(data: bytes) -> Iterator[tuple[int, int]]:
    """Yield where each complete record in a part of a queue begins and ends."""
    offset = 0
    while (offset := data.find(RECORD_BEGIN, offset)) >= 0:
        if end := record_end(data, offset):
            yield offset, end
        offset = end or offset + 1


def parse_fields(text: bytes) -> dict[bytes, int]:
    """Return the counts and positions in a part of an index."""
    return {name: int(value) for name, value in FIELD.findall(text)}


def with_fields(text: bytes, **values: int) -> bytes:
    """Return a part of an index with the given fields set to new values."""

    def replace_field(match: re.Match[bytes]) -> bytes:
        value = b"%d" % values.get(match[1].decode(), int(match[2]))
        return b"+%s:2:%d:%s:" % (match[1], len(value), value)

    return FIELD.sub(replace_field, text)


def truncate(index: Path, number: int, offset: int) -> None:
    """Remove everything after the write position, which is at `offset` in the queue file with this number."""
    for file_number, path in queue_files(index).items():
        if file_number > number:
            path.unlink()
        elif file_number == number and path.stat().st_size > offset:
            os.truncate(path, offset)


def queue_files(index: Path) -> dict[int, Path]:
    """Return the files of a queue by their numbers."""
    return sent_files.numbered_files(index.parent, index.stem)


def record_end(data: bytes, offset: int) -> int | None:
    """Return the end of the record that starts at an offset, or None if no complete record starts there.

    Each value in a record is preceded by its length. This function uses the length to skip the value.
    """
    if not data.startswith(RECORD_BEGIN, offset):
        return None
    offset += len(RECORD_BEGIN)
    while match := PROPERTY.match(data, offset):
        offset = match.end() + int(match[1]) + len(b":\n")
    return offset + len(RECORD_END) if data.startswith(RECORD_END, offset) else None
