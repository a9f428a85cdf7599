"""Route the links between rows of boxes, so that no line crosses a box.

A line leaves its source at the bottom, and enters its target at the top. It runs sideways only in the channel
between two rows, where each source has its own track. It passes a row in a lane, left or right of the boxes.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from cluster_cli.contract.picture import Link
from cluster_cli.render.drawing.layout import DETAIL_CHARACTER, Box, Row
from cluster_cli.topology.problems import FieldPath

SPACING = 10  # between two tracks, and between two lanes
ROW_GAP, LABEL_HEIGHT = 16, 14
Point = tuple[float, float]


class Route(NamedTuple):
    """The corners of a link's line, and the width that is free for its label, right of its arrow."""

    link: Link
    points: list[Point]
    label_width: float


@dataclass(frozen=True)
class Layout:
    """The positions of all boxes and lines, and the extent of the drawing."""

    boxes: list[Box]
    routes: list[Route]
    left: float
    right: float
    height: float


class Router:
    """The tracks and lanes of a picture's links. Channel number N is above row number N."""

    def __init__(self, rows: Sequence[Row], links: Sequence[Link]) -> None:
        self.links = links
        self.row_of = {box.group.path: number for number, row in enumerate(rows) for box in row}
        self.boxes = {box.group.path: box for row in rows for box in row}
        self.left = min((box.x for box in self.boxes.values()), default=0)
        self.right = max((box.x + box.w for box in self.boxes.values()), default=0)
        self.tracks: dict[tuple[int, FieldPath], float] = {}
        self.height = 0.0
        for number, row in enumerate([*rows, []]):
            self.add_channel(number, needs_gap=bool(number and row))
            self.boxes |= {box.group.path: replace(box, y=self.height) for box in row}
            self.height += row[0].h if row else 0
        self.lanes = self.assign_lanes()

    def channels(self, link: Link) -> tuple[int, int]:
        """Return the channels in which a link begins and ends."""
        return self.row_of[link.source] + 1, self.row_of[link.target]

    def add_channel(self, number: int, *, needs_gap: bool) -> None:
        """Reserve the height of a channel, with a track for each source that uses it."""
        sources = dict.fromkeys(link.source for link in self.links if number in self.channels(link))
        for source in sources:
            self.height += SPACING
            self.tracks[number, source] = self.height + 2
        self.height += ROW_GAP + LABEL_HEIGHT if sources else ROW_GAP * needs_gap

    def assign_lanes(self) -> dict[FieldPath, float]:
        """Return the lane of each source whose links pass a row. Short lines get the inner lanes."""
        far = [link for link in self.links if len(set(self.channels(link))) > 1]
        spans: dict[FieldPath, set[int]] = {}
        for link in far:
            first, last = sorted(self.channels(link))
            spans.setdefault(link.source, set()).update(range(first, last + 1))
        lanes: dict[FieldPath, float] = {}
        for source in sorted(spans, key=lambda source: len(spans[source])):
            ends = (source, *(link.target for link in far if link.source == source))
            is_left = sum(self.boxes[end].center for end in ends) <= 0
            rows = range(min(spans[source]) - 1, max(spans[source]) + 1)
            reach = max(
                abs(box.center) + box.w / 2 for path, box in self.boxes.items() if self.row_of[path] in rows
            )
            step = -SPACING if is_left else SPACING
            lane = step * math.ceil(reach / SPACING + 0.7)
            while any(lanes[other] == lane and spans[other] & spans[source] for other in lanes):
                lane += step
            lanes[source] = lane
        return lanes

    def exit(self, link: Link) -> float:
        """Return where a link leaves its source. This is a multiple of SPACING, and other lines avoid those."""
        return round(self.boxes[link.source].center / SPACING) * SPACING

    def approach(self, link: Link) -> float:
        """Return where a link enters the channel above its target."""
        first, last = self.channels(link)
        return self.exit(link) if first == last else self.lanes[link.source]

    def is_passed(self, link: Link) -> bool:
        """Return whether a lane on the right can pass the place of a link's label."""
        spans = (sorted(self.channels(other)) for other in self.links if self.lanes.get(other.source, 0) > 0)
        return any(first <= self.row_of[link.target] < last for first, last in spans)

    def route(self, link: Link) -> Route:
        """Return the line of a link. The links to a box divide its upper edge evenly."""
        source, target = self.boxes[link.source], self.boxes[link.target]
        arriving = sorted((other for other in self.links if other.target == link.target), key=self.approach)
        share = target.w / len(arriving)
        left = target.x + share * arriving.index(link)
        is_alone = len(arriving) == list(self.row_of.values()).count(self.row_of[link.target]) == 1
        label_end = (self.right if is_alone and not self.is_passed(link) else left + share) + SPACING / 2
        last_fitting = max(left + SPACING, label_end - SPACING - len(link.label) * DETAIL_CHARACTER)
        start, middle = self.exit(link), self.approach(link)
        is_straight = left + SPACING <= middle <= min(last_fitting, left + share - SPACING)
        end = middle if is_straight else (min(left + share / 2, last_fitting) // SPACING + 0.5) * SPACING
        upper, lower = (self.tracks[channel, link.source] for channel in self.channels(link))
        detour = [(middle, upper), (middle, lower)] if upper != lower else []
        points = [(start, source.y + source.h), (start, upper), *detour, (end, lower), (end, target.y)]
        return Route(link, points, label_end - end)


def compute_layout(rows: Sequence[Row], links: Sequence[Link]) -> Layout:
    """Return the final positions of the boxes, and the lines between them."""
    router = Router(rows, links)
    edges = [router.left, router.right, *router.lanes.values()]
    routes = [router.route(link) for link in links]
    return Layout(list(router.boxes.values()), routes, min(edges), max(edges), router.height)
