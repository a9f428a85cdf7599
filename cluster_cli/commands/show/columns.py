"""Lay out text in aligned columns. Text is never truncated: long text wraps in the last column."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from rich.console import Console, ConsoleOptions, RenderResult
from rich.text import Text

GAP = 2
# If a row's last cell does not fit, and fewer than this many characters remain in the line, the cell starts on a
# new line.
MIN_WRAP_WIDTH = 24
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
        widths = [max(row[i].cell_len for row in rows if len(row) > i + 1) for i in range(column_count(rows) - 1)]
        for row in rows:
            line = self._align_cells(row[:-1], widths)
            yield from wrap_last_cell(line, row[-1], console, options.max_width)

    def _align_cells(self, cells: Sequence[Text], widths: Sequence[int]) -> Text:
        """Return the cells as one line, each padded to the width of its column."""
        line = Text()
        for i, cell in enumerate(cells):
            space = " " * (widths[i] - cell.cell_len)
            line.append_text(Text(space) + cell if i in self.right else cell + Text(space)).append(" " * GAP)
        return line


def header_row(*names: str) -> tuple[Cell, ...]:
    """Return a table's header row, in bold."""
    return tuple(Text(name, style="bold") for name in names)


def column_count(rows: Sequence[Sequence[Text]]) -> int:
    """Return the number of cells in the longest row."""
    return max((len(row) for row in rows), default=1)


def wrap_last_cell(line: Text, last_cell: Text, console: Console, width: int) -> Iterator[Text]:
    """Yield the line with its last cell appended. If the cell wraps, its other lines align with its first line."""
    indent = line.cell_len
    if width - indent < min(MIN_WRAP_WIDTH, last_cell.cell_len):
        yield strip_trailing_spaces(line)
        line, indent = Text(" " * INDENT), INDENT
    for part in last_cell.wrap(console, max(width - indent, 1)) or [Text()]:
        yield strip_trailing_spaces(line.append_text(part))
        line = Text(" " * indent)


def strip_trailing_spaces(line: Text) -> Text:
    """Return the line without spaces at its end."""
    line.rstrip()
    return line
