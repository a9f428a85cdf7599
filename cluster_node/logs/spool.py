"""Repair rsyslog's disk queues before rsyslog starts, in case it was killed.

A queue consists of numbered files (NAME.00000001 and so on) and an index (NAME.qi). The index has rsyslog's write
position and read position. Killing rsyslog 8.2302 can cause three problems:

- The index may point to a file that was already sent and removed. rsyslog would then discard the whole queue.
- Beyond the write position, a file can have bytes of a record that the index does not count yet. After the
  restart, rsyslog reads that record from the journal again, and writes it over those bytes. If some old bytes
  remained after the newly written record, rsyslog would mistake them for a record, and lose the next real record.
- rsyslog forgets which of the sent records were not acknowledged, because it tracks that only in memory. So the
  last records must be sent again.

A full disk can also leave an empty index. This program then rebuilds the index from the queue's files.

Usage: log-spool FOLDER
"""

import os
import re
import sys
from pathlib import Path

RESEND_COUNT = 8  # this many of the last sent records are sent again
STREAM_MARKER = b"<Obj:1:strm:"
FIELD = re.compile(rb"^\+(iQueueSize|iCurrFNum|iCurrOffs|strtOffs):2:\d+:(\d+):$", re.MULTILINE)
RECORD_BEGIN, RECORD_END = b"<Obj:1:msg:1:\n", b">End\n.\n"
PROPERTY = re.compile(rb"\+\w+:\d+:(\d+):")
STREAM_TEMPLATE = (
    b"<Obj:1:strm:1:\n+iCurrFNum:2:1:0:\n+pszFName:1:%d:%s:\n+iMaxFiles:2:8:10000000:\n+bDeleteOnClose:2:1:%d:\n"
    b"+sType:2:1:1:\n+tOperationsMode:2:1:%d:\n+tOpenMode:2:3:384:\n+iCurrOffs:2:1:0:\n+inode:2:1:0:\n"
    b"+strtOffs:2:1:0:\n+bPrevWasNL:2:1:0:\n>End\n.\n"
)
HEAD_TEMPLATE = b"<OPB:1:qqueue:1:\n+iQueueSize:2:1:0:\n+tVars.disk.sizeOnDisk:2:%d:%d:\n>End\n.\n"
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
    """Repair a queue. Return a message if rsyslog would have discarded the whole queue, otherwise ""."""
    head, write_stream, read_stream = index.read_bytes().split(STREAM_MARKER)
    write_fields, read_fields = parse_fields(write_stream), parse_fields(read_stream)
    truncate(index, write_fields[b"iCurrFNum"], write_fields[b"iCurrOffs"])
    files, first, message = queue_files(index), read_fields[b"iCurrFNum"], ""
    if first in files:
        resend_offsets = last_record_offsets(files[first], read_fields[b"iCurrOffs"])
        offset = min(resend_offsets, default=read_fields[b"iCurrOffs"])
        head = with_fields(head, iQueueSize=parse_fields(head)[b"iQueueSize"] + len(resend_offsets))
        read_stream = with_fields(read_stream, iCurrOffs=offset, strtOffs=offset)
    elif files:
        # The index points to a file that was sent and removed, and still counts that file's records. rsyslog
        # reports those records as lost, and corrects the count.
        message = (
            f"queue {index.stem} resumes at file {min(files)}. "
            f"File {first} was already sent, even if rsyslog reports it as lost"
        )
        read_stream = with_fields(read_stream, iCurrFNum=min(files), iCurrOffs=0, strtOffs=0)
    replace_file(index, STREAM_MARKER.join((head, write_stream, read_stream)))
    return message


def replace_file(path: Path, content: bytes) -> None:
    """Replace the content of a file atomically."""
    temp_path = path.with_suffix(".new")
    temp_path.write_bytes(content)
    temp_path.replace(path)


def rebuild(index: Path) -> str:
    """Rebuild a queue's index so that all its records are sent again, and return a message."""
    files, count, remainder = dict(sorted(queue_files(index).items())), 0, b""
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
    records, consumed, offset = [], 0, 0
    while (offset := data.find(RECORD_BEGIN, offset)) >= 0:
        if end := record_end(data, offset):
            records.append(data[offset:end])
            consumed = end
        offset = end or offset + 1
    return records, data[consumed:]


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
    return {int(path.suffix[1:]): path for path in index.parent.glob(f"{index.stem}.[0-9]*")}


def last_record_offsets(path: Path, end: int) -> list[int]:
    """Return the offsets of the last records before `end`, or no offsets if the file starts within a record."""
    data, offsets, offset = path.read_bytes()[:end], [], 0
    while offset < end:
        offsets.append(offset)
        next_offset = record_end(data, offset)
        if next_offset is None:
            return []
        offset = next_offset
    return offsets[-RESEND_COUNT:]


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
