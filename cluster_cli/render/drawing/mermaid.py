"""Draw a cluster as mermaid text, for a README or a wiki page."""

import re
from collections.abc import Iterator

from cluster_cli.render.drawing.views import CLIENTS, NodeView, Picture


def mermaid(picture: Picture) -> str:
    """Return a mermaid flowchart (https://mermaid.js.org/syntax/flowchart.html), with a newline at the end."""
    return "\n".join(["flowchart TB", *(f"  {line}" for line in _lines(picture))]) + "\n"


def _lines(picture: Picture) -> Iterator[str]:
    if any(edge.source == CLIENTS for edge in picture.edges):
        yield f"{_id(CLIENTS)}([Clients])"
    for vip in picture.virtual_ips:
        prefer = f"<br/>prefers {_escape(vip.prefer)}" if vip.prefer else ""
        yield f'{_id(vip.address)}{{{{"{_escape(vip.address)}{prefer}"}}}}'
    drawn: set[str] = set()
    for number, (title, nodes) in enumerate(picture.tiers):
        yield from _subgraph(number, title, nodes, drawn)
    for edge in picture.edges:
        label = f'|"{_escape(edge.label)}"|' if edge.label else ""
        yield f"{_id(edge.source)} -->{label} {_id(edge.target)}"


def _subgraph(number: int, title: str, nodes: tuple[NodeView, ...], drawn: set[str]) -> Iterator[str]:
    """Yield a subgraph. A node that was already drawn in an earlier subgraph gets a different ID here."""
    yield f'subgraph tier{number}["{_escape(title)}"]'
    for node in nodes:
        site = f"<br/>site {_escape(node.site)}" if node.site else ""
        node_id = f"{_id(node.name)}_{number}" if node.name in drawn else _id(node.name)
        other_addresses = "".join(f"<br/>{_escape(other)}" for other in node.others)
        yield f'  {node_id}["{_escape(node.name)}<br/>{_escape(node.address)}{other_addresses}{site}"]'
    yield "end"
    drawn |= {node.name for node in nodes}


def _id(name: str) -> str:
    """Return a stable, valid mermaid ID for any name, even for a mermaid keyword such as `end`."""
    return "n_" + re.sub(r"[^A-Za-z0-9]", lambda character: f"_{ord(character[0]):x}_", name)


def _escape(text: str) -> str:
    """Return the text, escaped for use in a quoted mermaid label."""
    return text.replace("&", "&amp;").replace('"', "&quot;").replace("<", "&lt;").replace(">", "&gt;")
