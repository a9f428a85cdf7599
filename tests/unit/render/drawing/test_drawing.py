"""The SVG and Mermaid diagrams of a topology are complete, and no elements overlap."""

import itertools
import re
import xml.etree.ElementTree as ET

import pytest

from cluster_cli.render.drawing import CLIENTS, EdgeView, Health, NodeView, Picture, VipView, mermaid, svg
from cluster_cli.render.drawing.layout import CARDS_PER_ROW, Box, Layer, compute_layout


def picture(webs: int = 2, balancers: int = 2, vips: int = 2) -> Picture:
    """Return a topology with clients, virtual IPs, load balancers, web servers, and a time server on lb1."""
    lbs = tuple(NodeView(f"lb{i}", f"10.0.0.{i}", ("haproxy",), "ab"[i % 2]) for i in range(1, balancers + 1))
    web = tuple(NodeView(f"web{i}", f"10.0.1.{i}", ("web",), "ab"[i % 2]) for i in range(1, webs + 1))
    addresses = tuple(VipView(f"10.0.9.{i}", f"lb{i}") for i in range(1, vips + 1))
    edges = [EdgeView(CLIENTS, vip.address, "http 80") for vip in addresses]
    edges += [EdgeView(vip.address, lb.name) for vip in addresses for lb in lbs]
    edges += [EdgeView(lb.name, node.name, "shop 8080") for lb in lbs for node in web]
    time = (lbs[0], NodeView("mon1", "10.0.0.99"))
    tiers = (("Load balancers · edge", lbs), ("Web · shop", web), ("Time", time))
    return Picture("shop", addresses, tiers, tuple(edges))


def overlaps(a: Box, b: Box) -> bool:
    return a.x < b.x + b.w and b.x < a.x + a.w and a.y < b.bottom and b.y < a.bottom


def is_inside(inner: Box, outer: Layer) -> bool:
    box = outer.box
    return box.x <= inner.x and inner.x + inner.w <= box.x + box.w and inner.bottom <= box.bottom


@pytest.mark.parametrize(("webs", "balancers", "vips"), [(1, 1, 1), (2, 2, 2), (5, 2, 1), (6, 3, 7), (34, 4, 2)])
def test_nothing_overlaps_and_cards_stay_in_their_boxes(webs: int, balancers: int, vips: int) -> None:
    layout = compute_layout(picture(webs, balancers, vips))
    layers = [*layout.layers, *layout.aside]
    assert not any(overlaps(a.box, b.box) for a, b in itertools.combinations(layers, 2))
    for layer in layers:
        assert all(is_inside(box, layer) for box in layer.items.values())
        assert not any(overlaps(a, b) for a, b in itertools.combinations(layer.items.values(), 2))
        assert layer.box.x + layer.box.w <= layout.width
        assert layer.box.bottom <= layout.height


def test_clients_are_on_top_and_services_off_their_path_are_at_the_side() -> None:
    layout = compute_layout(picture())
    assert [next(iter(layer.items)) for layer in layout.layers] == [CLIENTS, "10.0.9.1", "lb1", "web1"]
    assert [layer.title for layer in layout.aside] == ["Time"]


def test_wide_tiers_wrap_into_even_rows_and_their_edges_are_joined() -> None:
    layout = compute_layout(picture(webs=CARDS_PER_ROW + 1))
    web = layout.layers[-1]
    assert web.rows == 2
    assert [bundle.joined for bundle in layout.bundles] == [False, False, True]


def test_edges_to_missing_nodes_are_omitted() -> None:
    dangling = Picture("x", (), (("Web", (NodeView("web1", "10.0.0.1"),)),), (EdgeView("gone", "web1"),))
    assert compute_layout(dangling).bundles == ()


def test_a_picture_without_edges_is_one_column() -> None:
    plain = Picture("x", tiers=(("Web", (NodeView("web1", "10.0.0.1"),)),))
    assert [layer.title for layer in compute_layout(plain).layers] == ["Web"]
    ET.fromstring(svg(plain))
    ET.fromstring(svg(Picture("empty")))


def test_svg_is_valid_and_has_all_names() -> None:
    drawing = svg(picture())
    ET.fromstring(drawing)
    for name in ("lb1", "web2", "10.0.9.1", "prefers lb1", "site a", "shop 8080", "Topology of shop"):
        assert name in drawing
    assert "when needed" in drawing
    assert "prefers-color-scheme" in drawing


def test_svg_shows_health_as_text_and_shape() -> None:
    health: dict[str, Health] = {"web1": "bad", "10.0.9.1": "ok", "lb1": "warn", "lb2": "unknown"}
    drawing = svg(picture(), health)
    assert "web1 10.0.1.1, site b, not healthy" in drawing
    assert "virtual address 10.0.9.1, prefers lb1, healthy" in drawing
    assert drawing.count('class="cg-sign"') == 5  # lb1 is among the time servers, too


def test_svg_is_escaped_and_loads_no_external_files() -> None:
    evil = Picture("<script>", tiers=(("<b>", (NodeView("<i>", "&", ("<u>",)),)),))
    drawing = svg(evil)
    ET.fromstring(drawing)
    assert "<script>" not in drawing
    assert drawing.replace("http://www.w3.org/2000/svg", "").count("http") == 0


def test_long_names_are_truncated_but_complete_in_the_tooltip() -> None:
    long_name = "a-very-long-node-name-indeed"
    drawing = svg(Picture("x", tiers=(("Web", (NodeView(long_name, "10.0.0.1"),)),)))
    assert ">a-very-long-…<" in drawing
    assert f"<title>{long_name} " in drawing


def test_mermaid_text_has_all_nodes_and_edges() -> None:
    assert mermaid(picture(webs=1, balancers=1, vips=1)) == (
        "flowchart TB\n"
        "  n_clients([Clients])\n"
        '  n_10_2e_0_2e_9_2e_1{{"10.0.9.1<br/>prefers lb1"}}\n'
        '  subgraph tier0["Load balancers · edge"]\n'
        '    n_lb1["lb1<br/>10.0.0.1<br/>site b"]\n'
        "  end\n"
        '  subgraph tier1["Web · shop"]\n'
        '    n_web1["web1<br/>10.0.1.1<br/>site b"]\n'
        "  end\n"
        '  subgraph tier2["Time"]\n'
        '    n_lb1_2["lb1<br/>10.0.0.1<br/>site b"]\n'
        '    n_mon1["mon1<br/>10.0.0.99"]\n'
        "  end\n"
        '  n_clients -->|"http 80"| n_10_2e_0_2e_9_2e_1\n'
        "  n_10_2e_0_2e_9_2e_1 --> n_lb1\n"
        '  n_lb1 -->|"shop 8080"| n_web1\n'
    )


def test_mermaid_ids_never_collide() -> None:
    nodes = (NodeView("a-b", "1"), NodeView("a.b", "2"), NodeView("end", "3"))
    text = mermaid(Picture("x", tiers=(("T", nodes),)))
    assert "n_a_2d_b[" in text
    assert "n_a_2e_b[" in text
    assert "n_end[" in text


RECT = r'<rect class="{}" x="([\d.-]+)" y="([\d.-]+)" width="([\d.-]+)" height="([\d.-]+)"'


def boxes(drawing: str, kind: str) -> list[Box]:
    """Return the rectangles that have the CSS class `kind`."""
    return [Box(*map(float, numbers)) for numbers in re.findall(RECT.format(kind), drawing)]


def test_no_label_lies_over_a_node_or_another_label() -> None:
    """No label overlaps anything, even on an edge that skips a tier, such as from load balancer to database."""
    names = ("lb", "web", "db")
    tiers = tuple((name, tuple(NodeView(f"{name}{i}", "192.0.2.1") for i in range(3))) for name in names)
    pairs = (("lb", "web", "http 80"), ("lb", "db", "tcp 3306"), ("web", "db", "tcp 3307"))
    edges = tuple(
        EdgeView(f"{a}{i}", f"{b}{j}", label) for a, b, label in pairs for i in range(3) for j in range(3)
    )
    drawing = svg(Picture("shop", tiers=tiers, edges=edges))
    labels = boxes(drawing, "cg-tag")
    assert len(labels) == 3
    assert not any(overlaps(a, b) for a, b in itertools.product(labels, boxes(drawing, "cg-face")))
    assert not any(overlaps(a, b) for a, b in itertools.combinations(labels, 2))
