"""The tables of `cluster backups` on an 80-column terminal."""

import io

from rich.console import Console, RenderableType

from cluster_cli.commands.show.backups import database_table, files_table, stored_lines

BACKUP = {
    "id": "20261127T140327Z-incremental-3f9c1a",
    "kind": "incremental",
    "node": "db3",
    "bytes": 1.2e9,
    "stored": 61e6,
    "seconds": 112.3,
    "proven": True,
}
RESTORE = {"kind": "restored", "time": "2026-11-28T09:00:00+00:00", "position": "put back to 199982237-1-42"}


def render_lines(table: RenderableType) -> list[str]:
    screen = io.StringIO()
    Console(file=screen, width=80).print(table)
    return screen.getvalue().splitlines()


def test_a_restore_does_not_widen_the_first_column() -> None:
    assert render_lines(database_table([BACKUP, {"kind": "binlogs"}, RESTORE])) == [
        "id (time in UTC)                     node  size  stored  duration  tested",
        "20261127T140327Z-incremental-3f9c1a  db3   1 GB  61 MB   112.3 s   yes",
        "2026-11-28T09:00:00  put back to 199982237-1-42",
    ]


def test_files_have_no_column_for_restore_tests() -> None:
    header, row = render_lines(files_table([{**BACKUP, "proven": False}]))
    assert header.endswith("duration")
    assert row.endswith("112.3 s")


def test_a_run_names_what_it_stored() -> None:
    results = (
        ("main", {"id": "main-1-full", "bytes": 48_000_000, "stored": 2_000_000, "gone": ["a", "b"]}),
        ("web", {"ids": ["web-1-web1"], "copies": [{"id": "web-1-web1", "bytes": 9000, "stored": 0}], "gone": []}),
        ("cluster", {"id": "cluster-1", "new": False}),
    )
    assert list(stored_lines([{"node": "bak1", "database": name, "result": row} for name, row in results])) == [
        "bak1: stored main-1-full: 48 MB, 2 MB added to the repository",
        "bak1: deleted 2 expired backups of main",
        "bak1: stored web-1-web1: 9 kB, 0 B added to the repository",
        "bak1: the topology and secrets are unchanged since cluster-1",
    ]
