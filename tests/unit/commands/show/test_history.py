"""The output of `cluster history` on an 80-column terminal."""

import io
from typing import Any

from rich.console import Console

from cluster_cli.commands.show.history import history_table

SUCCESSFUL_RUN = {
    "run": "20261128T100001Z-up-0a1b2c",
    "code": 0,
    "seconds": 187.0,
    "who": "root@desk",
    "changed": 57,
    "failed": 0,
    "unreachable": 0,
    "verify_passed": 248,
    "verify_failed": 0,
}


def render_lines(*rows: dict[str, Any]) -> list[str]:
    """Render the history on an 80-column terminal, and return the lines."""
    console = Console(file=io.StringIO(), width=80, force_terminal=True, color_system=None)
    console.print(history_table([SUCCESSFUL_RUN | row for row in rows]))
    return console.file.getvalue().splitlines()  # type: ignore[attr-defined, no-any-return]


def test_a_successful_run_is_one_line() -> None:
    """A successful run fits on one 80-column line."""
    assert render_lines({"verify_passed": 0}) == [
        "run                               took  result",
        "20261128T100001Z-up-0a1b2c  3 min 07 s  ok, 57 changed  root@desk",
    ]


def test_a_failed_run_shows_what_failed() -> None:
    """Failed tasks, nodes and checks are counted, and a long result wraps."""
    failed = {"code": 1, "failed": 2, "unreachable": 1, "verify_failed": 3}
    text = " ".join(" ".join(render_lines(failed)[1:]).split())
    assert text.endswith(
        "failed, 57 changed, 2 tasks failed, 1 node unreachable, 3 of 251 checks failed root@desk"
    )


def test_pending_changes_and_killed_runs_are_marked() -> None:
    """Pending changes are not shown as applied. A run that never finished is marked "no end"."""
    plan, killed = render_lines({"code": 3, "verify_passed": 0}, {"code": None, "seconds": None, "changed": 0})[
        1:3
    ]
    assert "changes pending, 57 changes  root@desk" in plan
    assert "no end" in killed


def test_a_run_shows_the_command_that_caused_it() -> None:
    lines = render_lines({"verify_passed": 0, "command": "cluster node drain web2"})
    assert lines[2].strip() == "cluster node drain web2"
    assert "\x1b" not in "".join(render_lines({"command": "cluster exec '\x1b[2J'"}))
