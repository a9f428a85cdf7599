"""The successive updates that `cluster status --watch` prints."""

import io
import json
from collections import deque
from collections.abc import Callable
from typing import Any

import pytest
from rich.console import Console

from cluster_cli.commands.show.watch import (
    RecentChanges,
    documents_with_changes,
    log_lines,
    render_frame,
    run_lines,
    watch,
)

HEADINGS: dict[str, Any] = {
    **dict.fromkeys(("virtual_ips", "load_balancers", "databases", "backups", "logs", "time"), {}),
    **dict.fromkeys(("alerts", "runs"), []),
}


def document(second: int, *problems: str) -> dict[str, Any]:
    """Return the status of a cluster without nodes, with `second` as the second of its timestamp."""
    at = f"2026-11-28T10:00:{second:02d}+00:00"
    parts = {"cluster": "shop", "at": at, "problems": list(problems), "healthy": not problems, "nodes": {}}
    return {**HEADINGS, **parts}


def documents_then_interrupt(*documents: dict[str, Any]) -> Callable[[], dict[str, Any]]:
    """Return a function that returns these documents one after the other, and then raises KeyboardInterrupt."""
    remaining = iter(documents)

    def next_document() -> dict[str, Any]:
        try:
            return next(remaining)
        except StopIteration:
            raise KeyboardInterrupt from None

    return next_document


DOCUMENTS = (document(1), document(2, "lb1: chrony is failed"), document(3))


def test_each_update_has_the_changes_since_the_previous_one() -> None:
    pauses: list[float] = []
    updates = documents_with_changes(documents_then_interrupt(*DOCUMENTS), 5, pauses.append)
    first, second, third = (next(updates) for _ in range(3))
    assert first["changes"] is None
    assert [change["kind"] for change in second["changes"]] == ["worse"]
    assert [change["kind"] for change in third["changes"]] == ["better"]
    assert pauses == [5, 5]


def test_json_output_has_one_document_per_line(capsys: pytest.CaptureFixture[str]) -> None:
    watch(documents_then_interrupt(*DOCUMENTS), 0, as_json=True)
    rows = [json.loads(line) for line in capsys.readouterr().out.splitlines()]
    assert [row["healthy"] for row in rows] == [True, False, True]
    assert rows[1]["changes"] == [{"kind": "worse", "what": "lb1: chrony is failed"}]


def test_without_a_terminal_only_changes_are_printed(capsys: pytest.CaptureFixture[str]) -> None:
    watch(documents_then_interrupt(*DOCUMENTS, document(4)), 0, as_json=False, console=Console(file=io.StringIO()))
    assert capsys.readouterr().out.splitlines() == [
        "2026-11-28T10:00:01Z shop is healthy",
        "2026-11-28T10:00:02Z lb1: chrony is failed",
        "2026-11-28T10:00:03Z resolved: lb1: chrony is failed",
    ]


def test_the_first_update_has_all_problems() -> None:
    (first,) = (update for update in [{**document(1, "lb1: chrony is failed"), "changes": None}])
    assert list(log_lines(first)) == [
        "2026-11-28T10:00:01Z shop is not healthy",
        "2026-11-28T10:00:01Z lb1: chrony is failed",
    ]


def test_the_terminal_is_restored_at_the_end() -> None:
    screen = io.StringIO()
    console = Console(file=screen, force_terminal=True, width=80, height=24, color_system=None)
    watch(documents_then_interrupt(*DOCUMENTS), 0, as_json=False, console=console)
    output = screen.getvalue()
    assert output.count("shop is healthy") >= 2
    assert "10:00:03 resolved: lb1: chrony is failed" in output
    assert output.startswith("\x1b[?1049h")  # uses the alternate screen, and restores the cursor at the end
    assert output.index("\x1b[?1049l") > output.index("10:00:03 resolved")
    assert output.rindex("\x1b[?25h") > output.rindex("\x1b[?25l")


def test_a_frame_has_the_newest_change_first() -> None:
    recent: RecentChanges = deque(maxlen=8)
    recent.extend([("10:00:03", {"kind": "better", "what": "b"}), ("10:00:02", {"kind": "worse", "what": "a"})])
    console = Console(file=io.StringIO(), width=60, record=True)
    console.print(render_frame(document(3), recent, 2))
    rows = [row.strip() for row in console.export_text().splitlines() if row.strip()]
    assert rows[:5] == [
        "shop is healthy  10:00:03 UTC",
        "refreshed every 2 s; Ctrl-C to quit",
        "changes",
        "10:00:03 b",
        "10:00:02 a",
    ]
    assert rows[5].startswith("node")


def test_the_last_runs_are_shown() -> None:
    row = {"started": "2026-11-28T09:00:07+00:00", "verb": "up", "about": "", "result": "ok", "who": "eva@desk"}
    runs = [
        row | {"verb": "switchover", "about": "main", "result": "failed", "seconds": 187},
        row | {"result": "no end", "seconds": None},
        *[row | {"seconds": 1.0}] * 9,
    ]
    texts = [text.plain for text in run_lines(runs)]
    assert texts[:3] == [
        "last runs",
        "  2026-11-28 09:00 switchover main: failed after 3 min 07 s  eva@desk",
        "  2026-11-28 09:00 up: no end  eva@desk",
    ]
    screen = Console(file=io.StringIO(), width=100)
    screen.print(render_frame({**document(1), "runs": runs, "changes": None}, deque(), 2))
    output = screen.file.getvalue()  # type: ignore[attr-defined]
    assert output.count("eva@desk") == 5
    assert list(run_lines([])) == []
