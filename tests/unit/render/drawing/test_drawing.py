"""The SVG and Mermaid diagrams are complete, and nothing in them overlaps."""

import itertools
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from cluster_cli.contract.picture import Group, Layer, Link
from cluster_cli.render.drawing import PHONE_WIDTH, NodeView, Picture, mermaid, svg
from cluster_cli.render.drawing.layout import arrange
from cluster_cli.render.drawing.routes import compute_layout
from cluster_cli.render.drawing.svg import WIDTH
from tests.unit.render.test_picture import EXAMPLES, picture_of

Rectangle = tuple[float, float, float, float]  # left, top, right, bottom


def picture(*names: str) -> Picture:
    """Return a picture with a virtual IP, and web servers with these names."""
    groups = (
        Group(("vip",), "Virtual IPs", Layer.ADDRESSES, addresses=("10.0.9.1",), duties={"10.0.9.1": "prefers a"}),
        Group(("web",), "Web", Layer.APPLICATIONS, names, "nginx"),
        Group(("time",), "Time", Layer.SUPPORT, names[:1]),
    )
    nodes = tuple(NodeView(name, f"10.0.1.{number}", site="b") for number, name in enumerate(names, 1))
    return Picture("shop", nodes, groups, (Link(("vip",), ("web",), "http 80"),))


def overlaps(a: Rectangle, b: Rectangle) -> bool:
    return a[0] < b[2] and b[0] < a[2] and a[1] < b[3] and b[1] < a[3]


def check_layout(content: Picture, width: float) -> None:
    layout = compute_layout(arrange(content, width), content.links)
    boxes = [(box.x, box.y, box.x + box.w, box.y + box.h) for box in layout.boxes]
    assert not any(overlaps(a, b) for a, b in itertools.combinations(boxes, 2))
    for box in layout.boxes:
        assert box.w <= width
        for _, x, y in box.placed_cards():
            assert x + box.card_width < box.x + box.w
            assert y + box.card_height < box.y + box.h
    for route in layout.routes:
        for (x1, y1), (x2, y2) in itertools.pairwise(route.points):
            assert layout.left <= x1 <= layout.right
            assert not any(overlaps((min(x1, x2), min(y1, y2), max(x1, x2), max(y1, y2)), box) for box in boxes)


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.stem)
def test_boxes_do_not_overlap_and_no_line_crosses_a_box(example: Path) -> None:
    for width in (WIDTH, PHONE_WIDTH):
        check_layout(picture_of(example), width)


def test_forty_nodes_fit_on_a_screen_and_in_the_width_of_a_phone() -> None:
    large = picture(*(f"web{number}" for number in range(40)))
    for width in (WIDTH, PHONE_WIDTH):
        check_layout(large, width)
    assert float(ET.fromstring(svg(large)).attrib["height"]) < 900
    assert float(ET.fromstring(svg(large, width=PHONE_WIDTH)).attrib["width"]) < 330


def test_links_can_lead_upwards_and_within_a_layer() -> None:
    groups = tuple(Group((name,), name, Layer.DATA) for name in "abc")
    links = tuple(Link((a,), (b,)) for a, b in ("ba", "ac", "ca"))
    check_layout(Picture("x", (), groups, links), WIDTH)


def test_svg_has_all_names_and_shows_health_as_text_and_shape() -> None:
    drawing = svg(picture("web1", "web2"), {"web1": "bad", "10.0.9.1": "ok"})
    for text in (">web2<", ">http 80<", "Topology of shop", "prefers-color-scheme"):
        assert text in drawing
    assert "web1, 10.0.1.1, site b, not healthy" in drawing
    assert "10.0.9.1, prefers a, healthy" in drawing
    assert drawing.count('class="cg-sign"') == 3  # web1 is in two groups
    ET.fromstring(svg(Picture("empty")))


def test_svg_is_escaped_and_loads_no_external_files() -> None:
    drawing = svg(Picture("<script>", (NodeView("<i>", "&"),), (Group(("x",), "<b>", Layer.DATA, ("<i>",), "<"),)))
    ET.fromstring(drawing)
    assert "<script>" not in drawing
    assert "http" not in drawing.replace("http://www.w3.org/2000/svg", "")


def test_a_name_that_is_too_long_keeps_its_end_and_is_complete_in_the_tooltip() -> None:
    name = "a-very-long-node-name-that-no-phone-can-show-17"
    assert f">{name}<" in svg(picture(name))
    drawing = svg(picture(name), width=PHONE_WIDTH)
    assert ">a-very-long-n…e-can-show-17<" in drawing
    assert f"<title>{name}, " in drawing


def test_mermaid_text_has_all_groups_and_one_line_for_each_link() -> None:
    assert mermaid(picture("end", "a-b", "a.b")) == (
        "flowchart TB\n"
        '  subgraph tier0["Virtual IPs"]\n'
        '    n_10_2e_0_2e_9_2e_1["10.0.9.1<br/>prefers a"]\n'
        "  end\n"
        '  subgraph tier1["Web (nginx)"]\n'
        '    n_end["end<br/>10.0.1.1<br/>site b"]\n'
        '    n_a_2d_b["a-b<br/>10.0.1.2<br/>site b"]\n'
        '    n_a_2e_b["a.b<br/>10.0.1.3<br/>site b"]\n'
        "  end\n"
        '  subgraph tier2["Time"]\n'
        '    n_end_2["end<br/>10.0.1.1<br/>site b"]\n'
        "  end\n"
        '  tier0 -->|"http 80"| tier1\n'
    )
