"""Draw a cluster as a standalone SVG, with colours that follow the viewer's light or dark mode."""

import textwrap
from collections.abc import Iterator, Mapping, Sequence
from html import escape

from cluster_cli.base.paths import PACKAGE
from cluster_cli.render.drawing.layout import LAYER_GAP, Box, Bundle, Layer, Layout, compute_layout
from cluster_cli.render.drawing.views import CLIENTS, NodeView, Picture

STYLE_FILE = PACKAGE / "templates" / "graph.css"
MARGIN = 12
LEGEND_HEIGHT = 34
LABEL_GAP = 6
SITE_COLOURS = 6
HEALTH_LABELS: dict[str, str] = {
    "ok": "healthy",
    "warn": "degraded",
    "bad": "not healthy",
    "unknown": "health not known",
}
HEALTH_ICONS: dict[str, str] = {
    "ok": '<path d="m-3.5 0 2.5 3 4.5-5.5"/>',
    "warn": '<path d="M0-4v4.4M0 3.6v.2"/>',
    "bad": '<path d="m-3-3 6 6m0-6-6 6"/>',
    "unknown": '<path d="M-3.5 0h7"/>',
}


def svg(picture: Picture, health: Mapping[str, str] | None = None) -> str:
    """Return an SVG element with its styles.

    Args:
        health: The health of each node or virtual address, if it is known. A value that is not a `Health` is a
            placeholder, which is replaced with the real health later. For a placeholder, the icons of all states
            are drawn, each with its own CSS class, so that the style sheet can show the right icon.
    """
    layout = compute_layout(picture)
    legend = LEGEND_HEIGHT if len(picture.sites) > 1 else 0
    width, height = layout.width + 2 * MARGIN, layout.height + 2 * MARGIN + legend
    body = "\n".join(_body(picture, layout, health or {}))
    name = escape(picture.cluster)
    page = f'<rect class="cg-page" {_rect_attributes(Box(-MARGIN, -MARGIN, width, height))}/>'
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="cg" role="img" aria-labelledby="cg-title cg-desc" '
        f'viewBox="{-MARGIN} {-MARGIN} {width:g} {height:g}" width="{width:g}" height="{height:g}">\n'
        f'<title id="cg-title">Topology of {name}</title>\n'
        f'<desc id="cg-desc">{escape(_description(picture))}</desc>\n'
        f"<style>{STYLE_FILE.read_text(encoding='utf-8')}</style>\n{page}\n{body}\n</svg>\n"
    )


def _body(picture: Picture, layout: Layout, health: Mapping[str, str]) -> Iterator[str]:
    sites = {site: i % SITE_COLOURS for i, site in enumerate(picture.sites)}
    prefer = {vip.address: vip.prefer for vip in picture.virtual_ips}
    for layer in (*layout.layers, *layout.aside):
        yield _tier_box(layer)
    for bundle in layout.bundles:
        yield from _bundle_lines(bundle, prefer)
    for layer in (*layout.layers, *layout.aside):
        for name, box in layer.items.items():
            if name in layer.nodes:
                yield _card(layer.nodes[name], box, sites, health.get(name))
            else:
                yield _pill(name, box, prefer.get(name, ""), health.get(name))
    for layer in layout.layers:
        yield from _title_beside(layer)
    yield from map(_title_inside, layout.aside)
    yield from _labels(layout.bundles)
    if len(sites) > 1:
        yield from _legend(sites, layout.height + MARGIN)


def _tier_box(layer: Layer) -> str:
    return f'<rect class="cg-tier" {_rect_attributes(layer.box)} rx="12"/>' if layer.nodes else ""


def _title_beside(layer: Layer) -> Iterator[str]:
    """Yield a tier's title, left of its box. Each part of the title starts on a new line."""
    lines = [line for part in layer.title.split(" · ") for line in textwrap.wrap(part, 17)]
    lines += [f"{len(layer.nodes)} nodes"] if layer.rows > 1 else []
    y = layer.box.y + layer.box.h / 2 - (len(lines) - 1) * 8 + 4
    for i, line in enumerate(lines):
        kind = "cg-head" if i == 0 else "cg-note"
        yield f'<text class="{kind} cg-end" x="{layer.box.x - 12:g}" y="{y + 16 * i:g}">{escape(line)}</text>'


def _title_inside(layer: Layer) -> str:
    title = escape(_truncate(layer.title, 22))
    return f'<text class="cg-head" x="{layer.box.x + 16:g}" y="{layer.box.y + 23:g}">{title}</text>'


def _bundle_lines(bundle: Bundle, prefer: Mapping[str, str]) -> Iterator[str]:
    if bundle.joined:
        title = f"{len(bundle.source.items)} to {len(bundle.target.items)}: {bundle.label}"
        yield _curve(bundle.source.box, bundle.target.box, "cg-edge cg-many", title)
        return
    labels: dict[tuple[str, str], list[str]] = {}
    for edge in bundle.edges:
        labels.setdefault((edge.source, edge.target), []).append(edge.label)
    for (source, target), texts in labels.items():
        is_fallback = bool(prefer.get(source)) and prefer[source] != target
        title = f"{source} to {target}{', when needed' if is_fallback else ''}: {', '.join(filter(None, texts))}"
        style = "cg-edge cg-second" if is_fallback else "cg-edge"
        yield _curve(bundle.source.items[source], bundle.target.items[target], style, title.rstrip(": "))


def _curve(start: Box, end: Box, style: str, title: str) -> str:
    """Return a curve with an arrow head, from the lower edge of one box to the upper edge of another."""
    x1, y1, x2, y2 = start.center_x, start.bottom, end.center_x, end.y - 5
    bend = (y2 - y1) * 0.5
    path = f"M{x1:g} {y1:g}C{x1:g} {y1 + bend:g} {x2:g} {y2 - bend:g} {x2:g} {y2:g}"
    head = f"M{x2 - 4:g} {y2 - 3:g}L{x2:g} {y2 + 4:g}L{x2 + 4:g} {y2 - 3:g}Z"
    lines = f'<path d="{path}"/><path class="cg-tip" d="{head}"/>'
    return f'<g class="{style}"><title>{escape(title)}</title>{lines}</g>'


def _labels(bundles: Sequence[Bundle]) -> Iterator[str]:
    """Yield the edge labels, side by side above the layer that the edges lead to."""
    labels_by_target: dict[Box, dict[str, str]] = {}
    for bundle in bundles:
        if text := _bundle_text(bundle):
            labels_by_target.setdefault(bundle.target.box, {})[text] = bundle.label
    for target, labels in labels_by_target.items():
        widths = [len(text) * 6.4 + 18 for text in labels]
        x = target.center_x - (sum(widths) + LABEL_GAP * (len(widths) - 1)) / 2
        for (text, full), width in zip(labels.items(), widths, strict=True):
            yield _label(text, full, Box(x, target.y - LAYER_GAP / 2 - 13, width, 20))
            x += width + LABEL_GAP


def _bundle_text(bundle: Bundle) -> str:
    """Return the label for the edges between two layers.

    If these edges are drawn as a single edge, the label also shows the number of items in each layer.
    """
    text = _truncate(bundle.label, 60)
    counts = f"{len(bundle.source.items)} × {len(bundle.target.items)}" if bundle.joined else ""
    return " · ".join(filter(None, (text, counts)))


def _label(text: str, tooltip: str, box: Box) -> str:
    """Return a framed label that shows `text`, with `tooltip` as its tooltip."""
    content = f"<title>{escape(tooltip)}</title>{escape(text)}"
    return (
        f'<rect class="cg-tag" {_rect_attributes(box)} rx="10"/>'
        f'<text class="cg-label" x="{box.center_x:g}" y="{box.y + 14:g}">{content}</text>'
    )


def _card(node: NodeView, box: Box, sites: Mapping[str, int], health: str | None) -> str:
    site = f", site {node.site}" if node.site else ""
    state = f", {_health_label(health)}" if health else ""
    addresses = ", ".join([node.address, *node.others])
    title = f"{node.name} {addresses}{site}{state}: {', '.join(node.roles) or 'no roles'}"
    style = f"cg-card cg-{health}" if health else "cg-card"
    x = box.x + 14
    parts = [
        f'<g class="{style}"><title>{escape(title)}</title>',
        f'<rect class="cg-face" {_rect_attributes(box)} rx="8"/>',
        _site_mark(node.site, box, sites) if len(sites) > 1 and node.site else "",
        f'<text class="cg-name" x="{x:g}" y="{box.y + 23:g}">{escape(_truncate(node.name, 13))}</text>',
        f'<text class="cg-addr" x="{x:g}" y="{box.y + 41:g}">{escape(_truncate(node.address, 17))}</text>',
        _health_icon(health, box) if health else "",
        "</g>",
    ]
    return "".join(parts)


def _pill(name: str, box: Box, prefer: str, health: str | None) -> str:
    """Return the rounded label ("pill") for the clients or for a virtual address."""
    text, kind = ("Clients", "cg-clients") if name == CLIENTS else (name, "cg-vip")
    subtitle = f"prefers {prefer}" if prefer else "virtual address"
    state = f", {_health_label(health)}" if health else ""
    title = text if name == CLIENTS else f"virtual address {name}, {subtitle}{state}"
    subtitle_element = (
        f'<text class="cg-note" x="{box.center_x:g}" y="{box.y + 35:g}">{escape(_truncate(subtitle, 28))}</text>'
    )
    y = box.y + (27 if name == CLIENTS else 19)
    return (
        f'<g class="{kind} cg-{health or "plain"}"><title>{escape(title)}</title>'
        f'<rect class="cg-face" {_rect_attributes(box)} rx="{box.h / 2:g}"/>'
        f'<text class="cg-name cg-mid" x="{box.center_x:g}" y="{y:g}">{escape(_truncate(text, 20))}</text>'
        f"{'' if name == CLIENTS else subtitle_element}{_health_icon(health, box, 22) if health else ''}</g>"
    )


def _site_mark(site: str, box: Box, sites: Mapping[str, int]) -> str:
    bar = Box(box.x, box.y + 9, 4, box.h - 18)
    return f'<rect class="cg-site{sites[site]}" {_rect_attributes(bar)} rx="2"/>'


def _health_icon(health: str, box: Box, inset: float = 16) -> str:
    """Return an icon for the health. The icons differ in shape as well as in colour."""
    transform = f"translate({box.x + box.w - inset:g} {box.y + (17 if inset == 16 else box.h / 2):g})"
    all_icons = "".join(f'<g class="cg-for-{state}">{icon}</g>' for state, icon in HEALTH_ICONS.items())
    return f'<g class="cg-sign" transform="{transform}"><circle r="8"/>{HEALTH_ICONS.get(health, all_icons)}</g>'


def _health_label(health: str) -> str:
    return HEALTH_LABELS.get(health, health)


def _legend(sites: Mapping[str, int], y: float) -> Iterator[str]:
    x = 2.0
    for site, number in sites.items():
        text = _truncate(f"site {site}", 24)
        yield f'<rect class="cg-site{number}" x="{x:g}" y="{y + 1:g}" width="12" height="12" rx="3"/>'
        yield f'<text class="cg-key" x="{x + 18:g}" y="{y + 11:g}">{escape(text)}</text>'
        x += 18 + len(text) * 7 + 22


def _description(picture: Picture) -> str:
    """Return a description of the drawing for screen readers."""
    vips = [
        f"virtual address {v.address}" + (f" prefers {v.prefer}" * bool(v.prefer)) for v in picture.virtual_ips
    ]
    tiers = [f"{title}: {', '.join(node.name for node in nodes)}" for title, nodes in picture.tiers]
    return ". ".join([*vips, *tiers]) + "."


def _rect_attributes(box: Box) -> str:
    return f'x="{box.x:g}" y="{box.y:g}" width="{box.w:g}" height="{box.h:g}"'


def _truncate(text: str, limit: int) -> str:
    return text if len(text) <= limit else f"{text[: limit - 1]}…"
