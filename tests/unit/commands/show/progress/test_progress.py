"""These tests feed literal events to the progress displays for terminals and for logs."""

import io
import sys

import pytest
from rich.console import Console

from cluster_cli.base.events import (
    Event,
    RunEnded,
    RunStarted,
    StageEnded,
    StageStarted,
    Step,
    TaskEnded,
    TaskStarted,
    TestEnded,
)
from cluster_cli.commands.show.progress import Board, Lines, create_progress_listener
from cluster_cli.commands.show.progress.live import Live
from cluster_cli.commands.show.progress.text import SafeStream, strip_controls

STARTED = RunStarted("r1", "shop", "up", ("base", "web", "verify"), ("lb1", "web1", "web2"))
BASE: list[Event] = [STARTED, StageStarted("base", "Base system"), StageEnded("base", 4.0, 14, 0, 0)]
WEB: list[Event] = [
    *BASE,
    StageStarted("web", "Web servers"),
    TaskStarted("web", "web", "Gather"),
    TaskEnded("web", "web", "Gather", "web1", "ok", 1.0),
    TaskEnded("web", "web", "Gather", "web2", "changed", 1.0),
    TaskStarted("web", "web", "Install nginx"),
    TaskEnded("web", "web", "Install nginx", "web1", "changed", 1.0),
]
NO_PACKAGE = "No package \x1b[31mnginx\x1b[0m\nat all"
BROKEN = TaskEnded("web", "web", "Install nginx", "web2", "failed", 1.0, NO_PACKAGE)
FAILED: list[Event] = [*WEB, BROKEN, StageEnded("web", 9.0, 2, 1, 0), RunEnded(1, 14.0)]
TESTS: list[Event] = [
    StageStarted("verify", "Verification"),
    TestEnded("web", "web1", "test_answers", "passed", 0.1),
    TestEnded("web", "web2", "test_answers", "failed", 0.1, "connection refused"),
]


class Clock:
    """A clock that only the test changes."""

    now = 0.0

    def __call__(self) -> float:
        return self.now


def board_after(*events: Event, **options: object) -> Board:
    board = Board(**options)  # type: ignore[arg-type]
    for at, event in enumerate(events):
        board.take(event, float(at))
    return board


def screen(events: list[Event], width: int = 100, encoding: str = "utf-8", **options: object) -> str:
    """Return the screen of a terminal after the events, as plain text."""
    file = io.TextIOWrapper(io.BytesIO(), encoding=encoding)
    console = Console(file=SafeStream(file), force_terminal=True, width=width, height=30)  # type: ignore[arg-type]
    live = Live(Board(**options), file, Clock(), console)  # type: ignore[arg-type]
    for event in events:
        live(event)
    with console.capture() as capture:
        console.print(live.render())
    return strip_controls(capture.get())


def _start_and_interrupt(live: Live) -> None:
    live(STARTED)
    raise KeyboardInterrupt


def log_output(events: list[Event], clock: Clock | None = None, *, verbose: bool = False) -> tuple[str, Lines]:
    out = io.StringIO()
    lines = Lines(Board(), out, clock or Clock(), verbose=verbose)
    for event in events:
        lines(event)
    return out.getvalue(), lines


def test_a_task_waits_for_the_nodes_of_the_previous_task() -> None:
    board = board_after(*WEB)
    assert board.stage("web").waits_for == ("web2",)
    assert board.running == [board.stage("web")]


def test_the_first_task_waits_for_the_nodes_of_its_stage() -> None:
    board = board_after(*WEB[:5], stage_nodes={"web": ["web1", "web2"]})
    assert board.stage("web").waits_for == ("web1", "web2")


def test_a_task_does_not_wait_for_an_unreachable_node() -> None:
    board = board_after(*WEB, BROKEN, TaskStarted("web", "web", "Configure"))
    assert board.stage("web").waits_for == ("web1",)


def test_a_rescued_failure_is_not_counted() -> None:
    rescued = TaskEnded("web", "web", "Ask", "web1", "failed", 0.1, "no", ignored=True)
    assert board_after(*WEB, rescued).totals()["failed"] == 0


def test_the_estimate_counts_down_and_needs_all_remaining_stages() -> None:
    estimate = {"base": 4.0, "web": 10.0, "verify": 5.0}
    board = board_after(*WEB, estimate=estimate)
    assert board.remaining(5.0) == (10 - 2) + 5
    assert board.remaining(500.0) == 5
    assert board_after(*WEB, estimate={"web": 10.0}).remaining(5.0) is None


def test_live_display_has_stages_and_the_current_task_with_its_nodes() -> None:
    output = screen(WEB, estimate={"base": 4.0, "web": 10.0, "verify": 5.0})
    assert "cluster up  shop  ·  3 nodes  ·  0.0 s of about 15.0 s" in output
    assert "✓ base           4.0 s  14 changed  Base system" in output
    assert "▸ web" in output
    assert "web : Install nginx  · waiting for web2" in output
    assert "· verify" in output


def test_live_shows_a_failure_under_its_stage_without_its_escape_codes() -> None:
    output = screen(FAILED)
    stage, head, *message = output[output.index("✗ web") :].splitlines()[:4]
    assert "Web servers" in stage
    assert "✗ web2  web : Install nginx" in head
    assert [line.strip() for line in message] == ["No package nginx", "at all"]
    assert output.endswith("up of shop: failed after 14.0 s, 16 changed, 1 failed")


def test_live_shows_verification() -> None:
    output = screen([*BASE, *TESTS])
    assert "1 passed  1 failed" in output
    assert "web2  web : test_answers" in output
    assert "connection refused" not in output  # the cause is printed later


@pytest.mark.parametrize("width", [1, 2, 5, 20, 37])
@pytest.mark.parametrize("encoding", ["utf-8", "ascii", "latin-1"])
def test_live_fits_any_terminal(width: int, encoding: str) -> None:
    wide = Step("verify", "読み込み中 " * 30, "näme")
    output = screen([*FAILED[:-1], *TESTS, wide], width=width, encoding=encoding)
    assert max(len(line) for line in output.splitlines()) <= width


def test_live_falls_back_to_ascii_symbols() -> None:
    assert "+ base" in screen(FAILED, encoding="ascii")
    assert "x web2" in screen(FAILED, encoding="ascii")


def test_live_restores_the_terminal_after_ctrl_c() -> None:
    out = io.StringIO()
    console = Console(file=out, force_terminal=True, width=80, height=20)
    stdout, stderr = sys.stdout, sys.stderr
    with pytest.raises(KeyboardInterrupt), Live(Board(), out, Clock(), console) as live:
        _start_and_interrupt(live)
    assert (sys.stdout, sys.stderr) == (stdout, stderr)
    assert out.getvalue().rfind("\x1b[?25h") > out.getvalue().rfind("\x1b[?25l")
    assert "up of shop: interrupted after" in strip_controls(out.getvalue())


def test_live_keeps_the_cursor_visible_while_it_runs() -> None:
    out = io.StringIO()
    with Live(Board(), out, Clock(), Console(file=out, force_terminal=True)):
        assert out.getvalue().rfind("\x1b[?25h") > out.getvalue().rfind("\x1b[?25l")


def test_live_respects_no_color(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NO_COLOR", "1")
    console = Console(file=io.StringIO(), force_terminal=True, color_system="standard")
    with console.capture() as capture:
        live = Live(Board(), io.StringIO(), Clock(), console)
        for event in FAILED:
            live(event)
        console.print(live.render())
    assert "\x1b[31m" not in capture.get()
    assert "\x1b[1;31m" not in capture.get()


def test_lines_show_stages_failures_and_the_end() -> None:
    text, _ = log_output([*FAILED[:-1], *TESTS, RunEnded(5, 20.0)])
    assert text.splitlines() == [
        "    0.0s  base  Base system",
        "    0.0s  base  done in 4.0 s, 14 changed",
        "    0.0s  web  Web servers",
        "    0.0s  web  FAILED web2  web : Install nginx",
        "              No package nginx",
        "              at all",
        "    0.0s  web  failed after 9.0 s, 2 changed",
        "    0.0s  verify  Verification",
        "    0.0s  verify  FAILED web2  web : test_answers",
        "up of shop: verification failed after 20.0 s, 16 changed, 1 failed, 1 of 2 checks failed",
    ]


def test_a_heartbeat_line_appears_only_after_a_long_silence() -> None:
    clock = Clock()
    out = io.StringIO()
    lines = Lines(Board(), out, clock)
    for event in WEB:
        lines(event)
    before = out.getvalue()
    clock.now = 14.9
    lines.write_heartbeat()
    assert out.getvalue() == before
    clock.now = 15.0
    lines.write_heartbeat()
    lines.write_heartbeat()
    beat = "   15.0s  web  still running: web : Install nginx, waiting for web2\n"
    assert out.getvalue() == before + beat


def test_lines_survive_a_closed_pipe() -> None:
    out = io.StringIO()
    lines = Lines(Board(), out, Clock())
    out.close()
    for event in FAILED:
        lines(event)


def test_for_stderr_writes_no_escape_codes_to_a_pipe(capsys: pytest.CaptureFixture[str]) -> None:
    with create_progress_listener({}) as progress:
        for event in FAILED:
            progress(event)
    output = capsys.readouterr()
    assert output.out == ""
    assert "\x1b" not in output.err
    assert "up of shop: failed after 14.0 s" in output.err


def test_clean_removes_control_and_bidirectional_characters() -> None:
    assert strip_controls("a\x1b]0;title\x07b\x1b[2Jc\rd\u202ee\tf\r\n") == "abcde    f"


def test_for_stderr_works_without_standard_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "stderr", None)
    with create_progress_listener() as progress:
        progress(STARTED)


def test_for_stderr_uses_plain_lines_on_a_dumb_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    monkeypatch.setenv("TERM", "dumb")
    assert isinstance(create_progress_listener(), Lines)
    monkeypatch.setenv("TERM", "xterm")
    assert isinstance(create_progress_listener(), Live)
    assert isinstance(create_progress_listener(plain=True), Lines)
    assert isinstance(create_progress_listener(detail="verbose"), Lines)


def test_a_node_with_two_roles_is_listed_once() -> None:
    """The "waiting for" line names each node once. Nodes that do not fit on the line are only counted."""
    nodes = [f"node{i}" for i in range(9)]
    events: list[Event] = [STARTED, StageStarted("web", "Web servers"), TaskStarted("web", "web", "Install nginx")]
    wide, narrow = (screen(events, width, stage_nodes={"web": nodes * 2}) for width in (120, 60))
    assert f"waiting for {', '.join(nodes)}" in wide
    assert "waiting for node0, node1 and 7 more" in narrow


def test_a_plan_makes_no_changes() -> None:
    """A plan's progress lines count pending changes per stage. The total appears only in the plan's summary."""
    planned = RunStarted("r1", "shop", "plan", ("base",), ("lb1",))
    text, _ = log_output([planned, *BASE[1:], RunEnded(3, 5.0)])
    assert text.splitlines()[1:] == [
        "    0.0s  base  done in 4.0 s, 14 to change",
        "plan of shop: changes pending after 5.0 s",
    ]


def test_verbose_lines_show_each_change() -> None:
    """Each line names the changed node and the change's effect on services."""
    restarted = TaskEnded("web", "web", "Run nginx", "web1", "changed", 1.0, "restart nginx")
    text, _ = log_output([*WEB, restarted, *TESTS], verbose=True)
    assert text.splitlines()[3:6] == [
        "    0.0s  web  web2  web : Gather",
        "    0.0s  web  web1  web : Install nginx",
        "    0.0s  web  web1  web : Run nginx (restart nginx)",
    ]
    assert "passed" not in text


def test_verbose_lines_of_verify_show_each_check() -> None:
    """A run that only verifies also prints passed checks."""
    text, _ = log_output([RunStarted("r1", "shop", "verify", ("verify",), ("web1",)), *TESTS], verbose=True)
    assert "verify  passed web1  web : test_answers" in text


def test_quiet_prints_only_the_result(capsys: pytest.CaptureFixture[str]) -> None:
    """Only the result line is printed, even on a terminal."""
    with create_progress_listener(detail="quiet") as progress:
        for event in FAILED:
            progress(event)
    assert capsys.readouterr().err == "up of shop: failed after 14.0 s, 16 changed, 1 failed\n"
