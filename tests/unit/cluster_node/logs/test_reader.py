"""The program that prints received logs."""

import gzip
import os
import subprocess
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.logs import reader


@pytest.fixture
def stored(tmp_path: Path) -> dict[str, Path]:
    """Return log directories with four files.

    They are a current log (with a duplicate line), a rotated log, a compressed log and a security log.
    """
    folders = {"logs": tmp_path / "logs", "security": tmp_path / "security"}
    (folders["logs"] / "web1").mkdir(parents=True)
    folders["security"].mkdir()
    (folders["logs"] / "web1/nginx.log").write_text(line(3) + line(5) + line(5))
    (folders["logs"] / "web1/nginx.log-20260131").write_text(line(2))
    with gzip.open(folders["logs"] / "web1/nginx.log-20260130.gz", "wt") as file:
        file.write(line(1))
    (folders["security"] / "web2.log").write_text(line(4, "web2", "ssh"))
    return folders


def line(second: int, node: str = "web1", service: str = "nginx") -> str:
    return f"2026-01-31T12:00:{second:02}.000000+00:00 {node} {service} info 0 x[1]: number {second}\n"


def numbers(lines: list[str]) -> list[int]:
    return [int(record.split()[-1]) for record in lines]


@pytest.mark.parametrize(
    ("asked", "shown"),
    [
        ({}, [1, 2, 3, 4, 5]),
        ({"security": True}, [4]),
        ({"nodes": ("web1",)}, [1, 2, 3, 5]),
        ({"nodes": ("web",)}, []),
        ({"services": ("ssh",)}, [4]),
        ({"services": ("nginx",)}, [1, 2, 3, 5]),
        ({"since": "2026-01-31T12:00:02.000000+00:00"}, [2, 3, 4, 5]),
        ({"until": "2026-01-31T12:00:03.000000+00:00"}, [1, 2, 3]),
    ],
)
def test_matching_records_are_sorted_by_time(
    stored: dict[str, Path], asked: dict[str, Any], shown: list[int]
) -> None:
    assert numbers(reader.read_records(reader.Query(**asked), stored)) == shown


def test_older_files_are_not_read(stored: dict[str, Path]) -> None:
    os.utime(stored["logs"] / "web1/nginx.log-20260131", (1000, 1000))
    assert numbers(reader.read_records(reader.Query(), stored, after=2000)) == [1, 3, 4, 5]


def test_new_records_are_found_after_a_rotation_and_in_new_files(stored: dict[str, Path]) -> None:
    follower = reader.Follower(reader.Query(), stored)
    path = stored["logs"] / "web1/nginx.log"
    assert follower.new_records() == []
    with path.open("a") as file:
        file.write(line(6) + line(7)[:-5])
    assert numbers(follower.new_records()) == [6]
    with path.open("a") as file:
        file.write(line(7)[-5:] + line(8))
    path.rename(f"{path}-20260201")
    path.write_text(line(9))
    (stored["security"] / "web3.log").write_text(line(10, "web3", "ssh"))
    assert numbers(follower.new_records()) == [7, 8, 9, 10]
    assert follower.new_records() == []


def test_a_service_can_be_given_by_its_unit() -> None:
    assert [reader.service_name(name) for name in ("nginx", "nginx.service", "cluster-backup@main.service")] == [
        "nginx",
        "nginx",
        "cluster-backup",
    ]


def test_times_are_parsed_by_systemd(monkeypatch: pytest.MonkeyPatch) -> None:
    output = "  Original form: x\n   UNIX seconds: @1769860800.000001\n"
    monkeypatch.setattr(subprocess, "run", lambda *_, **__: SimpleNamespace(stdout=output))
    assert reader.format_timestamp(reader.parse_time("x")) == "2026-01-31T12:00:00.000001+00:00"
    monkeypatch.setattr(subprocess, "run", lambda *_, **__: SimpleNamespace(stdout=""))
    with pytest.raises(ValueError, match="is not a time"):
        reader.parse_time("soon")


def test_a_file_that_is_being_compressed_is_read_from_its_original(stored: dict[str, Path]) -> None:
    (stored["logs"] / "web1/nginx.log-20260131.gz").write_bytes(gzip.compress(line(2).encode())[:-20])
    assert numbers(reader.read_records(reader.Query(), stored)) == [1, 2, 3, 4, 5]


def test_a_service_with_log_in_its_name_is_found(stored: dict[str, Path]) -> None:
    (stored["logs"] / "web1/shop.login.log").write_text(line(6, service="shop.login"))
    assert numbers(reader.read_records(reader.Query(services=("shop.login",)), stored)) == [6]


def test_a_unicode_line_separator_does_not_end_a_new_record(stored: dict[str, Path]) -> None:
    follower, record = reader.Follower(reader.Query(), stored), line(6).replace("number", "one\u2028two")
    (stored["logs"] / "web1/shop.log").write_text(record, encoding="utf-8")
    assert follower.new_records() == [record]
