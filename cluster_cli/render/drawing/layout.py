"""Compute the layout of the drawing.

The main column has the clients, the virtual addresses and the tiers, from top to bottom. The remaining services
are drawn at the side. All lengths are in SVG user units (CSS pixels at full size).
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field

from cluster_cli.render.drawing.views import CLIENTS, EdgeView, NodeView, Picture, Tier

CARD_W, CARD_H, GAP = 148, 54, 14
CARDS_PER_ROW = 5
PAD, TITLE_H = 16, 18  # in a tier's box: the space around the node cards, and the height of a title above them
TITLE_COLUMN_W = 124  # titles are left of the main column, because edges would cross titles inside the boxes
LAYER_GAP = 68  # space between two layers, for the edges and their labels
CLIENTS_W, VIP_W, PILL_H = 128, 190, 44
MAX_SEPARATE_EDGES = 24  # if there are more edges between two layers, they are drawn as a single edge


@dataclass(frozen=True)
class Box:
    """A rectangle."""

    x: float
    y: float
    w: float
    h: float

    @property
    def center_x(self) -> float:
        """Return the horizontal centre."""
        return self.x + self.w / 2

    @property
    def bottom(self) -> float:
        """Return the y coordinate of the lower edge."""
        return self.y + self.h

    def shifted(self, dx: float) -> "Box":
        """Return the box moved to the right."""
        return Box(self.x + dx, self.y, self.w, self.h)


@dataclass(frozen=True)
class Layer:
    """A row of the drawing: rounded labels ("pills") for clients or virtual addresses, or a tier of node cards."""

    title: str
    box: Box
    items: dict[str, Box]
    nodes: dict[str, NodeView] = field(default_factory=dict)
    rows: int = 1

    def shifted(self, dx: float) -> "Layer":
        """Return the layer moved to the right."""
        items = {name: box.shifted(dx) for name, box in self.items.items()}
        return Layer(self.title, self.box.shifted(dx), items, self.nodes, self.rows)


@dataclass(frozen=True)
class Bundle:
    """The edges between two layers. If there are too many, `joined` is set, and one edge is drawn."""

    source: Layer
    target: Layer
    edges: tuple[EdgeView, ...]
    joined: bool

    @property
    def label(self) -> str:
        """Return the distinct labels of the edges."""
        return ", ".join(dict.fromkeys(edge.label for edge in self.edges if edge.label))


@dataclass(frozen=True)
class Layout:
    """The drawing with the positions of all its parts.

    Attributes:
        layers: The main column, from top to bottom.
        aside: The services to the right of the main column.
    """

    width: float
    height: float
    layers: tuple[Layer, ...]
    aside: tuple[Layer, ...]
    bundles: tuple[Bundle, ...]


def compute_layout(picture: Picture) -> Layout:
    """Return the positions of everything in the picture."""
    main, services = _split_tiers(picture)
    column = _main_column(picture, main)
    width = max((layer.box.w for layer in column), default=0.0)
    column = [layer.shifted(TITLE_COLUMN_W + (width - layer.box.w) / 2) for layer in column]
    aside = _side_column(services, x=TITLE_COLUMN_W + width + LAYER_GAP / 2 if column else 0.0)
    everything = [*column, *aside]
    return Layout(
        width=max((layer.box.x + layer.box.w for layer in everything), default=CARD_W),
        height=max((layer.box.bottom for layer in everything), default=CARD_H),
        layers=tuple(column),
        aside=tuple(aside),
        bundles=_bundles(column, picture.edges),
    )


def _split_tiers(picture: Picture) -> tuple[list[Tier], list[Tier]]:
    """Return the tiers of the main column and the side tiers. The side tiers receive no client requests."""
    connected = {end for edge in picture.edges for end in (edge.source, edge.target)}
    main: list[Tier] = []
    aside: list[Tier] = []
    for tier in picture.tiers:
        connected_nodes = {node.name for node in tier[1]} & connected
        (main if connected_nodes or not picture.edges else aside).append(tier)
        connected -= connected_nodes
    return main, aside


def _main_column(picture: Picture, tiers: list[Tier]) -> list[Layer]:
    layers: list[Layer] = []
    y = 0.0
    if any(edge.source == CLIENTS for edge in picture.edges):
        layers.append(_pill_layer([CLIENTS], CLIENTS_W, y))
        y = layers[-1].box.bottom + LAYER_GAP
    vips = [vip.address for vip in picture.virtual_ips]
    for start in range(0, len(vips), CARDS_PER_ROW):
        layers.append(_pill_layer(vips[start : start + CARDS_PER_ROW], VIP_W, y))
        y = layers[-1].box.bottom + (LAYER_GAP if start + CARDS_PER_ROW >= len(vips) else GAP)
    for title, nodes in tiers:
        layers.append(_tier_layer(title, nodes, Box(0, y, 0, 0), _column_count(len(nodes))))
        y = layers[-1].box.bottom + LAYER_GAP
    return layers


def _side_column(tiers: list[Tier], x: float) -> list[Layer]:
    """Return the services at the side, stacked. If any service has many nodes, each gets two columns of cards."""
    layers: list[Layer] = []
    y = 0.0
    columns = 2 if any(len(nodes) > CARDS_PER_ROW for _, nodes in tiers) else 1
    for title, nodes in tiers:
        layers.append(_tier_layer(title, nodes, Box(x, y, 0, TITLE_H), columns))
        y = layers[-1].box.bottom + GAP
    return layers


def _pill_layer(names: Sequence[str], width: float, y: float) -> Layer:
    items = {name: Box(i * (width + GAP), y, width, PILL_H) for i, name in enumerate(names)}
    return Layer("", Box(0, y, len(names) * (width + GAP) - GAP, PILL_H), items)


def _column_count(count: int) -> int:
    """Return the number of cards per row, so that the rows are as even as CARDS_PER_ROW allows."""
    return math.ceil(count / math.ceil(count / CARDS_PER_ROW)) if count else 1


def _tier_layer(title: str, nodes: tuple[NodeView, ...], corner: Box, columns: int) -> Layer:
    """Return a box of cards at the position of `corner`. The height of `corner` is reserved for a title."""
    rows = max(math.ceil(len(nodes) / columns), 1)
    x, y = corner.x + PAD, corner.bottom + PAD
    items = {
        node.name: Box(x + i % columns * (CARD_W + GAP), y + i // columns * (CARD_H + GAP), CARD_W, CARD_H)
        for i, node in enumerate(nodes)
    }
    width = columns * (CARD_W + GAP) - GAP + 2 * PAD
    height = rows * (CARD_H + GAP) - GAP + 2 * PAD + corner.h
    return Layer(title, Box(corner.x, corner.y, width, height), items, {n.name: n for n in nodes}, rows)


def _bundles(layers: list[Layer], edges: tuple[EdgeView, ...]) -> tuple[Bundle, ...]:
    """Return the edges, grouped by the two layers that they connect. Omit edges with an end in no layer."""
    layer_index = {name: i for i, layer in reversed(list(enumerate(layers))) for name in layer.items}
    groups: dict[tuple[int, int], list[EdgeView]] = {}
    for edge in edges:
        if (
            edge.source in layer_index
            and edge.target in layer_index
            and layer_index[edge.source] != layer_index[edge.target]
        ):
            groups.setdefault((layer_index[edge.source], layer_index[edge.target]), []).append(edge)
    return tuple(
        Bundle(layers[a], layers[b], tuple(group), _should_merge_edges(layers[a], layers[b], group))
        for (a, b), group in groups.items()
    )


def _should_merge_edges(source: Layer, target: Layer, edges: list[EdgeView]) -> bool:
    pairs = {(edge.source, edge.target) for edge in edges}
    return len(pairs) > MAX_SEPARATE_EDGES or source.rows > 1 or target.rows > 1
