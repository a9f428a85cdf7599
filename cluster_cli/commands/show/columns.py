"""Aligned columns. Text is never cut; long text wraps in the last column."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from rich.console import Console, ConsoleOptions, RenderResult
from rich.text import Text

GAP = 2
NARROW = 24  # if the last column has less room than this, it starts on a new line
INDENT = 4
Cell = str | Text


@dataclass(frozen=True)
class Columns:
    """A table for a rich console.

    Attributes:
        right: The indexes of the columns that are aligned to the right.
    """

    rows: Sequence[Sequence[Cell]]
    right: tuple[int, ...] = ()

    def __rich_console__(self, console: Console, options: ConsoleOptions) -> RenderResult:
        """Yield one Text per line."""
        rows = [[Text(cell) if isinstance(cell, str) else cell for cell in row] for row in self.rows]
        widths = [max(row[i].cell_len for row in rows if len(row) > i + 1) for i in range(longest_row(rows) - 1)]
        for row in rows:
            line = self._aligned(row[:-1], widths)
            yield from wrapped(line, row[-1], console, options.max_width)

    def _aligned(self, cells: Sequence[Text], widths: Sequence[int]) -> Text:
        """Return all cells but the last, each as wide as its column."""
        line = Text()
        for i, cell in enumerate(cells):
            space = " " * (widths[i] - cell.cell_len)
            line.append_text(Text(space) + cell if i in self.right else cell + Text(space)).append(" " * GAP)
        return line


def titles(*names: str) -> tuple[Cell, ...]:
    """Return the first row of a table."""
    return tuple(Text(name, style="bold") for name in names)


def longest_row(rows: Sequence[Sequence[Text]]) -> int:
    """Return the number of cells of the longest row."""
    return max((len(row) for row in rows), default=1)


def wrapped(line: Text, last: Text, console: Console, width: int) -> Iterator[Text]:
    """Yield the line with its last cell appended. If the cell wraps, further lines are indented to its column."""
    indent = line.cell_len
    if width - indent < min(NARROW, last.cell_len):
        yield stripped(line)
        line, indent = Text(" " * INDENT), INDENT
    for part in last.wrap(console, max(width - indent, 1)) or [Text()]:
        yield stripped(line.append_text(part))
        line = Text(" " * indent)


def stripped(line: Text) -> Text:
    """Return the line without spaces at its end."""
    line.rstrip()
    return line
