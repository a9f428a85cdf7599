"""Draw a cluster as a standalone SVG, with colours that follow the viewer's light or dark mode."""

import math
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from html import escape

from cluster_cli.base.paths import PACKAGE
from cluster_cli.contract.picture import Layer
from cluster_cli.render.drawing.layout import (
    DETAIL_CHARACTER,
    ICON_WIDTH,
    LINE_HEIGHT,
    NAME_CHARACTER,
    PAD,
    Box,
    arrange,
)
from cluster_cli.render.drawing.routes import Point, Route, compute_layout
from cluster_cli.render.drawing.views import Card, Picture

STYLE_FILE = PACKAGE / "templates" / "graph.css"
WIDTH, PHONE_WIDTH = 960, 296  # the greatest width of a row of boxes
MARGIN, CORNER_RADIUS = 6, 7
HEALTH_LABELS = {"ok": "healthy", "warn": "degraded", "bad": "not healthy", "unknown": "health not known"}
HEALTH_ICONS = {
    "ok": '<path d="m-3.5 0 2.5 3 4.5-5.5"/>',
    "warn": '<path d="M0-4v4.4M0 3.6v.2"/>',
    "bad": '<path d="m-3-3 6 6m0-6-6 6"/>',
    "unknown": '<path d="M-3.5 0h7"/>',
}


def svg(picture: Picture, health: Mapping[str, str] | None = None, width: float = WIDTH) -> str:
    """Return an SVG element with its styles.

    Args:
        health: The health of each node or virtual address, if it is known. A value that is not a `Health` is a
            placeholder, which is replaced with the real health later. For a placeholder, the icons of all states
            are drawn, each with its own CSS class, so that the style sheet can show the right icon.
        width: The greatest width of a row of boxes.
    """
    layout = compute_layout(arrange(picture, width), picture.links)
    x, w, h = layout.left - MARGIN, layout.right - layout.left + 2 * MARGIN, layout.height + 2 * MARGIN
    titles = {group.path: group.title for group in picture.groups}
    lines = (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="cg" role="img" viewBox="{x:g} {-MARGIN} {w:g} {h:g}" '
        f'width="{w:g}" height="{h:g}">',
        f"<title>Topology of {escape(picture.cluster)}</title>",
        f"<desc>{escape(_description(picture))}</desc>",
        f"<style>{STYLE_FILE.read_text(encoding='utf-8')}</style>",
        _rect("cg-page", x, -MARGIN, w, h, 0),
        *(part for box in layout.boxes for part in _box(box, health or {})),
        *(_arrow(route, f"{titles[route.link.source]} to {titles[route.link.target]}") for route in layout.routes),
        "</svg>\n",
    )
    return "\n".join(lines)


def _box(box: Box, health: Mapping[str, str]) -> Iterator[str]:
    group, room = box.group, box.w - 2 * PAD
    yield _rect("cg-group", box.x, box.y, box.w, box.h, 10)
    yield _text("cg-name", box.x + PAD, box.y + 20, group.title, room / NAME_CHARACTER)
    if group.note:
        yield _text("cg-note", box.x + PAD, box.y + 20 + LINE_HEIGHT, group.note, room / DETAIL_CHARACTER)
    for card, x, y in box.placed_cards():
        yield _card(card, box, x, y, health.get(card.name))


def _card(card: Card, box: Box, x: float, y: float, health: str | None) -> str:
    room = box.card_width - 2 * PAD
    state = (HEALTH_LABELS.get(health, health),) if health else ()
    kind = "cg-vip" if box.group.layer == Layer.ADDRESSES else "cg-card"
    parts = (
        f'<g class="{kind} cg-{health or "plain"}">',
        f"<title>{escape(', '.join((card.name, *card.details, *card.others, *state)))}</title>",
        _rect("cg-face", x, y, box.card_width, box.card_height, 7),
        _text("cg-name", x + PAD, y + 19, card.name, (room - ICON_WIDTH) / NAME_CHARACTER),
        *(
            _text("cg-note", x + PAD, y + 20 + LINE_HEIGHT * number, detail, room / DETAIL_CHARACTER)
            for number, detail in enumerate(card.details, 1)
        ),
        _health_icon(health, x + box.card_width - 15, y + 15) if health else "",
        "</g>",
    )
    return "".join(parts)


def _health_icon(health: str, x: float, y: float) -> str:
    """Return an icon for the health. The icons differ in shape as well as in colour."""
    all_icons = "".join(f'<g class="cg-for-{state}">{icon}</g>' for state, icon in HEALTH_ICONS.items())
    icon = HEALTH_ICONS.get(health, all_icons)
    return f'<g class="cg-sign" transform="translate({x:g} {y:g})"><circle r="8"/>{icon}</g>'


def _arrow(route: Route, title: str) -> str:
    (x, y), label = route.points[-1], route.link.label
    short = textwrap.shorten(label, max(1, int(route.label_width / DETAIL_CHARACTER)), placeholder="…")
    text = _text("cg-note", x + 7, y - 9, short, len(short)) if label else ""
    return (
        f'<g class="cg-edge"><title>{escape(f"{title}: {label}" if label else title)}</title>'
        f'<path d="{_rounded(route.points)}"/><path class="cg-tip" d="M{x:g} {y:g}l-4-8h8z"/>{text}</g>'
    )


def _rounded(points: Sequence[Point]) -> str:
    """Return the path through the points, with rounded corners."""
    corners = (
        f"L{_towards(corner, before)}Q{corner[0]:g} {corner[1]:g} {_towards(corner, after)}"
        for before, corner, after in zip(points, points[1:], points[2:], strict=False)
    )
    return f"M{points[0][0]:g} {points[0][1]:g}{''.join(corners)}V{points[-1][1] - 4:g}"


def _towards(corner: Point, other: Point) -> str:
    """Return the point between a corner and its neighbour at which the corner's curve ends."""
    share = min(0.5, CORNER_RADIUS / (math.dist(corner, other) or 1))
    return " ".join(
        f"{round(start + share * (end - start), 1):g}" for start, end in zip(corner, other, strict=True)
    )


def _description(picture: Picture) -> str:
    """Return a description of the drawing for screen readers."""
    members = ((group.title, ", ".join((*group.nodes, *group.addresses))) for group in picture.groups)
    return " ".join(f"{title}: {names}." for title, names in members if names)


def _rect(kind: str, x: float, y: float, w: float, h: float, radius: float) -> str:
    return f'<rect class="{kind}" x="{x:g}" y="{y:g}" width="{w:g}" height="{h:g}" rx="{radius:g}"/>'


def _text(kind: str, x: float, y: float, text: str, characters: float) -> str:
    """Return a text. If it is too long, its middle is left out, because names often differ only at the end."""
    if len(text) > characters + 0.5:
        kept = max(1, int(characters - 1) // 2)
        text = f"{text[:kept]}…{text[-kept:]}"
    return f'<text class="{kind}" x="{x:g}" y="{y:g}">{escape(text)}</text>'
