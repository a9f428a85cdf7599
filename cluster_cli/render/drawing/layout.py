"""Place the groups of a picture in rows. All lengths are in SVG user units (CSS pixels at full size)."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from cluster_cli.contract.picture import Group
from cluster_cli.render.drawing.views import Card, Picture

PAD, CARD_GAP, BOX_GAP = 10, 8, 20
LINE_HEIGHT = 15
NAME_CHARACTER, DETAIL_CHARACTER = 8.4, 6.6  # the average widths of a character, in a wide font
ICON_WIDTH = 20
MIN_CARD_WIDTH, MAX_COLUMNS = 112, 6
ROW_PENALTY = 160  # a further row in a layer needs detours for links, so it must save this much height


@dataclass(frozen=True)
class Box:
    """A group with its size and position. Its cards have the same size, and fill `columns` columns."""

    group: Group
    cards: Sequence[Card]
    columns: int
    w: float
    h: float
    card_height: float
    x: float = 0
    y: float = 0

    @property
    def center(self) -> float:
        """Return the horizontal centre."""
        return self.x + self.w / 2

    @property
    def card_width(self) -> float:
        """Return the width of a card."""
        return (self.w - 2 * PAD + CARD_GAP) // self.columns - CARD_GAP

    def placed_cards(self) -> Iterator[tuple[Card, float, float]]:
        """Yield each card with the position of its upper left corner."""
        for number, card in enumerate(self.cards):
            row, column = divmod(number, self.columns)
            y = self.y + heading_height(self.group) + row * (self.card_height + CARD_GAP)
            yield card, self.x + PAD + column * (self.card_width + CARD_GAP), y


Row = list[Box]


def arrange(picture: Picture, width: float) -> list[Row]:
    """Return the rows of boxes, centred on x = 0. Each layer gets the number of columns that makes it lowest."""
    rows: list[Row] = []
    for _, layer in groupby(picture.groups, key=lambda group: group.layer):
        groups = [(group, picture.cards(group)) for group in layer]
        choices = (
            wrap(picture, [measure(group, cards, columns, width) for group, cards in groups], width)
            for columns in range(MAX_COLUMNS, 0, -1)
        )
        rows += min(choices, key=lambda choice: sum(ROW_PENALTY + max(box.h for box in row) for row in choice))
    return [centred(row) for row in rows]


def heading_height(group: Group) -> float:
    """Return the height of a box above its cards."""
    return 30 + (LINE_HEIGHT if group.note else 0)


def measure(group: Group, cards: Sequence[Card], max_columns: int, width: float) -> Box:
    """Return a group's box, which is at most `width` wide. Its rows of cards are as even as possible."""
    texts = [len(card.name) * NAME_CHARACTER + ICON_WIDTH for card in cards]
    texts += [len(detail) * DETAIL_CHARACTER for card in cards for detail in card.details]
    step = max(MIN_CARD_WIDTH, math.ceil(max(texts, default=0)) + 2 * PAD) + CARD_GAP
    fitting = max(1, min(max_columns, int((width - 2 * PAD + CARD_GAP) // step)))
    rows = math.ceil(len(cards) / fitting)
    columns = math.ceil(len(cards) / rows) if rows else 1
    heading = max(len(group.title) * NAME_CHARACTER, len(group.note) * DETAIL_CHARACTER)
    card_height = 30 + LINE_HEIGHT * max((len(card.details) for card in cards), default=0)
    box_width = min(width, math.ceil(max(columns * step - CARD_GAP if cards else 0, heading)) + 2 * PAD)
    box_height = heading_height(group) + rows * (card_height + CARD_GAP) + PAD - CARD_GAP
    return Box(group, cards, columns, box_width, box_height, card_height)


def wrap(picture: Picture, boxes: Sequence[Box], width: float) -> list[Row]:
    """Return the boxes in rows that are at most `width` wide. A box is never beside a box that links to it."""
    rows: list[Row] = [[]]
    for box in boxes:
        sources = {link.source for link in picture.links if link.target == box.group.path}
        if row_width([*rows[-1], box]) > width or any(other.group.path in sources for other in rows[-1]):
            rows.append([])
        rows[-1].append(box)
    return rows


def row_width(row: Row) -> float:
    """Return the width of boxes side by side."""
    return sum(box.w + BOX_GAP for box in row) - BOX_GAP


def centred(row: Row) -> Row:
    """Return the boxes side by side around x = 0, all with the same height."""
    left, height = -row_width(row) // 2, max(box.h for box in row)
    return [replace(box, x=left + row_width(row[:i]) + BOX_GAP, h=height) for i, box in enumerate(row)]
