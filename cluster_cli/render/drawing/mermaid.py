"""Draw a cluster as mermaid text, for a README or a wiki page."""

import re
from collections.abc import Iterator

from cluster_cli.render.drawing.views import Picture


def mermaid(picture: Picture) -> str:
    """Return a mermaid flowchart (https://mermaid.js.org/syntax/flowchart.html), with a newline at the end."""
    return "\n".join(["flowchart TB", *(f"  {line}" for line in _lines(picture))]) + "\n"


def _lines(picture: Picture) -> Iterator[str]:
    ids = {group.path: f"tier{number}" for number, group in enumerate(picture.groups)}
    drawn: set[str] = set()
    for number, group in enumerate(picture.groups):
        title = _escape(f"{group.title} ({group.note})" if group.note else group.title)
        if not (cards := picture.cards(group)):
            yield f'{ids[group.path]}(["{title}"])'
            continue
        yield f'subgraph {ids[group.path]}["{title}"]'
        for card in cards:  # a node in several groups needs another ID in each of them
            text = "<br/>".join(map(_escape, (card.name, *card.details, *card.others)))
            yield f'  {_id(card.name)}{f"_{number}" if card.name in drawn else ""}["{text}"]'
            drawn.add(card.name)
        yield "end"
    for link in picture.links:
        label = f'|"{_escape(link.label)}"|' if link.label else ""
        yield f"{ids[link.source]} -->{label} {ids[link.target]}"


def _id(name: str) -> str:
    """Return a stable, valid mermaid ID for any name, even for a mermaid keyword such as `end`."""
    return "n_" + re.sub(r"[^A-Za-z0-9]", lambda character: f"_{ord(character[0]):x}_", name)


def _escape(text: str) -> str:
    """Return the text, escaped for use in a quoted mermaid label."""
    return text.replace("&", "&amp;").replace('"', "&quot;").replace("<", "&lt;").replace(">", "&gt;")
