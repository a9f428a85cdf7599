"""Change the disks of one node in the text of a topology file."""

import json
from collections.abc import Mapping, Sequence

from cluster_cli.render.node_edits.references import entry_indexes, nodes_element
from cluster_cli.render.node_edits.settings import set_value
from cluster_cli.render.node_edits.yaml_text import Element, with_entries, with_setting, without_entry


def own_entries(text: str, node: str, key: str) -> Element | None:
    """Return a list or map that is written in the node's own entry; None if it is empty, or shared with others."""
    nodes = nodes_element(text)
    entry = nodes.entries[entry_indexes(nodes, node)[-1]]
    settings = entry.value.entries if entry.name.scalar == node else ()
    return next((row.value for row in settings if row.name.scalar == key and row.value.entries), None)


def quoted(path: str) -> str:
    """Return a path as YAML."""
    return json.dumps(path) if ":" in path or "," in path else path


def with_osd_disks(text: str, node: str, listed: Sequence[str], old: str, new: str) -> str:
    """Return the text in which the node has the disk `new` in place of `old`. One of them can be empty."""
    wanted = [disk for disk in dict.fromkeys((*listed, new)) if disk and (disk != old or old == new)]
    own = own_entries(text, node, "osd_disks")
    if wanted == list(listed):
        return text
    if not own or not wanted:
        return set_value(text, node, "osd_disks", f"[{', '.join(map(quoted, wanted))}]")
    if old not in listed:
        return with_setting(text, own, quoted(new))
    if new and new not in listed:
        return with_entries(text, own, listed.index(old), [quoted(new)])
    return without_entry(text, own, listed.index(old))


def with_lab_disk(text: str, node: str, sizes: Mapping[str, str], name: str, size: str) -> str:
    """Return the text in which a lab node has one more disk. `sizes` has its present disks."""
    if own := own_entries(text, node, "disks"):
        return with_setting(text, own, f"{name}: {{size: {size}}}")
    entries = (f"{key}: {{size: {value}}}" for key, value in {**sizes, name: size}.items())
    return set_value(text, node, "disks", f"{{{', '.join(entries)}}}")
