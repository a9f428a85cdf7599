"""The queue of a killed rsyslog is repaired: no record is lost, and no invalid one is read."""

import sys
from pathlib import Path

import pytest

from cluster_node.logs import sent_files, spool


def record(text: bytes) -> bytes:
    """Return a record as rsyslog 8.2302 queues it, but with fewer properties."""
    return b"<Obj:1:msg:1:\n+iSeverity:2:1:5:\n+pszRawMsg:1:%d:%s:\n>End\n.\n" % (len(text), text)


def stream(number: int, offset: int) -> bytes:
    rows = ((b"iCurrFNum", number), (b"iCurrOffs", offset), (b"inode", 0), (b"strtOffs", 0))
    content = b"".join(b"+%s:2:%d:%d:\n" % (name, len(str(value)), value) for name, value in rows)
    return b"<Obj:1:strm:1:\n+pszFName:1:1:q:\n" + content + b">End\n.\n"


def index_content(size: int, writes: tuple[int, int], reads: tuple[int, int]) -> bytes:
    head = b"<OPB:1:qqueue:1:\n+iQueueSize:2:%d:%d:\n+tVars.disk.sizeOnDisk:2:1:9:\n>End\n.\n" % (
        len(str(size)),
        size,
    )
    return head + stream(*writes) + stream(*reads)


def write_queue(folder: Path, files: dict[int, bytes], content: bytes) -> Path:
    for number, data in files.items():
        (folder / f"q.{number:08}").write_bytes(data)
    (folder / "q.qi").write_bytes(content)
    return folder / "q.qi"


def positions(content: bytes) -> list[dict[bytes, int]]:
    """Return the number of records in an index, and the positions for writing and reading."""
    return [spool.parse_fields(part) for part in content.split(spool.STREAM_MARKER)]


def test_a_queue_continues_after_a_removed_file(tmp_path: Path) -> None:
    rows = record(b"one") + record(b"two")
    index = write_queue(tmp_path, {8: rows, 9: rows}, index_content(5, (9, len(rows)), (7, 300)))
    message = "queue q resumes at file 8. File 7 was already sent, even if rsyslog reports it as lost"
    assert spool.repair(index) == message
    assert index.read_bytes() == index_content(5, (9, len(rows)), (8, 0))


def test_data_after_the_write_position_is_removed(tmp_path: Path) -> None:
    content = record(b"in the queue")
    index = write_queue(
        tmp_path, {8: content + record(b"not yet")[:20], 9: b"<Obj"}, index_content(1, (8, len(content)), (8, 0))
    )
    assert spool.repair(index) == ""
    assert index.read_bytes() == index_content(1, (8, len(content)), (8, 0))
    assert {path.name: path.read_bytes() for path in tmp_path.glob("q.0*")} == {"q.00000008": content}


@pytest.mark.parametrize(("sent", "again"), [(0, 0), (1, 1), (170, 160)])
def test_the_last_sent_records_are_sent_again(tmp_path: Path, sent: int, again: int) -> None:
    """The repair moves the read position back by up to 160 records, so that these are sent again.

    The text of each record imitates a record boundary. The repair must use the stored length instead of the text
    to find where a record ends.
    """
    rows = [record(b"%d\n>End\n.\n" % number + record(b"forged")) for number in range(200)]
    offset = len(b"".join(rows[:sent]))
    index = write_queue(
        tmp_path, {1: b"".join(rows)}, index_content(200 - sent, (1, len(b"".join(rows))), (1, offset))
    )
    assert spool.repair(index) == ""
    size, _, reads = positions(index.read_bytes())
    assert size[b"iQueueSize"] == 200 - sent + again
    assert reads[b"iCurrOffs"] == len(b"".join(rows[: sent - again]))


def test_the_rest_of_a_record_whose_start_is_gone_is_skipped(tmp_path: Path) -> None:
    rest = b"rest of a long one:\n>End\n.\n"
    rows = rest + record(b"next")
    index = write_queue(tmp_path, {2: rows}, index_content(0, (2, len(rows)), (2, len(rows))))
    assert spool.repair(index) == ""
    assert positions(index.read_bytes())[2][b"iCurrOffs"] == len(rest)


@pytest.mark.parametrize("length", [1, 700, 5000])
def test_records_are_sent_again_from_a_file_that_rsyslog_has_deleted(tmp_path: Path, length: int) -> None:
    row = record(b"x" * length)
    files = {1: row * 200, 2: row * 200 + row[:9], 3: row[9:] + row * 9}
    index = write_queue(tmp_path, files, index_content(0, (3, len(files[3])), (3, len(files[3]))))
    sent_files.keep(index)
    for number in (1, 2):
        (tmp_path / f"q.{number:08}").unlink()
    sent_files.keep(index)
    assert list(sent_files.links(index)) == [2, 3]
    for _ in range(2):  # a start that has sent nothing does not move the queue back again
        assert spool.repair(index) == ""
        size, _, reads = positions(index.read_bytes())
        assert (size[b"iQueueSize"], size[b"tVars.disk.sizeOnDisk"]) == (160, 9 + len(files[2]))
        assert (reads[b"iCurrFNum"], reads[b"iCurrOffs"]) == (2, 50 * len(row))
        assert (tmp_path / "q.00000002").read_bytes() == files[2]


def test_an_empty_index_is_rebuilt_from_the_complete_records(tmp_path: Path) -> None:
    one, two, three = record(b"one" + record(b"forged")), record(b"two"), record(b"three")
    index = write_queue(tmp_path, {4: one + two[:20], 5: two[20:] + three[:30] + three + one[:25]}, b"")
    assert "its 3 records will be sent again" in spool.rebuild(index)
    assert [path.read_bytes() for path in sorted(tmp_path.glob("q.0*"))] == [one, two + three]
    size, writes, reads = positions(index.read_bytes())
    assert size[b"iQueueSize"] == 3
    assert (writes[b"iCurrFNum"], writes[b"iCurrOffs"]) == (5, len(two + three))
    assert (reads[b"iCurrFNum"], reads[b"iCurrOffs"]) == (4, 0)


def test_a_queue_without_an_index_and_without_records_is_removed(tmp_path: Path) -> None:
    spool.rebuild(write_queue(tmp_path, {1: record(b"cut short")[:30]}, b""))
    assert not list(tmp_path.iterdir())


def test_an_invalid_index_is_reported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    write_queue(tmp_path, {}, b"nonsense")
    monkeypatch.setattr(sys, "argv", ["log-spool", str(tmp_path)])
    spool.main()
    assert f"{tmp_path}/q.qi cannot be read" in capsys.readouterr().out
