"""Make text safe for any terminal, by removing control characters, unsupported characters and excess length."""

import contextlib
import io
import re
from dataclasses import dataclass
from typing import TextIO

from cluster_cli.base.counts import count
from cluster_cli.commands.show.progress.board import Board, Failure, State
from cluster_cli.runs.history.timing import duration_text

_ESCAPES = re.compile(r"\x1b(\[[0-9;?]*[ -/]*[@-~]|\][^\x07\x1b]*(\x07|\x1b\\)?|.)?")
_CONTROLS = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")


@dataclass(frozen=True)
class Symbols:
    """The symbols for the states of stages (`states`), for omitted text (`more`), and for a separator (`dot`)."""

    states: dict[State, str]
    more: str
    dot: str


UNICODE = Symbols({"waiting": "·", "running": "▸", "done": "✓", "failed": "✗"}, "…", "·")
ASCII = Symbols({"waiting": " ", "running": ">", "done": "+", "failed": "x"}, "...", "-")


class SafeStream(io.TextIOBase):
    """A stream that ignores errors of its target, such as a closed pipe, so that they never end a run."""

    def __init__(self, target: TextIO) -> None:
        self._target = target

    @property
    def encoding(self) -> str:  # type: ignore[override]  # a read-only property is sufficient here
        """The encoding of the target."""
        return getattr(self._target, "encoding", None) or "ascii"

    def isatty(self) -> bool:
        """Return whether the target is a terminal."""
        try:
            return self._target.isatty()
        except (OSError, ValueError):
            return False

    def write(self, text: str) -> int:
        """Write the text. Characters that the encoding lacks are replaced."""
        with contextlib.suppress(OSError, ValueError, LookupError):
            self._target.write(text.encode(self.encoding, "replace").decode(self.encoding))
        return len(text)

    def flush(self) -> None:
        """Flush the target, if possible."""
        with contextlib.suppress(OSError, ValueError):
            self._target.flush()


def symbols_for(encoding: str) -> Symbols:
    """Return symbols that an encoding supports."""
    try:
        "·▸✓✗…".encode(encoding)
    except (UnicodeError, LookupError):
        return ASCII
    return UNICODE


def strip_controls(text: str) -> str:
    """Return the text without escape sequences and control characters. Tabs become spaces; line ends are kept."""
    plain = _ESCAPES.sub("", text.replace("\r\n", "\n").replace("\t", "    "))
    return _CONTROLS.sub("", plain).strip()


def abbreviate_names(names: tuple[str, ...], shown: int) -> str:
    """Return the first `shown` names, and how many more there are.

    >>> abbreviate_names(("a", "b", "c"), 2)
    'a, b and 1 more'
    """
    omitted = len(names) - shown
    return ", ".join(names) if omitted <= 0 else f"{', '.join(names[:shown])} and {omitted} more"


def fit_names(names: tuple[str, ...], width: int) -> str:
    """Return as many names as fit in the width, followed by the number of omitted names.

    >>> fit_names(("db1", "db2", "db3", "db4"), 15), fit_names(("db1", "db2"), 5)
    ('db1 and 3 more', '2 nodes')
    """
    texts = (abbreviate_names(names, shown) for shown in range(len(names), 0, -1))
    return next((text for text in texts if len(text) <= width), count(len(names), "node"))


def failure_heading(failure: Failure) -> str:
    """Return the node and the name of the failed task or test on one line."""
    where = f"{failure.node}  " if failure.node else ""
    return strip_controls(f"{where}{failure.what}") + (
        "  (unreachable)" if failure.status == "unreachable" else ""
    )


def summary_line(board: Board, seconds: float) -> str:
    """Return the last line of a run, for example `up of shop: done in 42.0 s, 23 changed, 48 checks passed`."""
    totals = board.totals()
    run = f"{board.started.verb} of {board.started.cluster}" if board.started else "run"
    parts = [f"{run}: {board.verdict()} {'in' if board.verdict() == 'done' else 'after'} {duration_text(seconds)}"]
    if board.verb not in ("plan", "verify", "backup-run", "backup-verify"):
        parts.append(board.changes(totals["changed"]))
    counts = (
        ("failed", "failed"),
        ("unreachable", "unreachable"),
    )
    parts += [f"{totals[key]} {word}" for key, word in counts if totals[key]]
    if totals["tests_failed"]:
        parts.append(f"{totals['tests_failed']} of {totals['tests_failed'] + totals['passed']} checks failed")
    elif totals["passed"]:
        parts.append(f"{count(totals['passed'], 'check')} passed")
    return ", ".join(parts)
