"""Set the Debian release of a lab once for all nodes, instead of at each node."""

from collections.abc import Collection

from cluster_cli.render.node_edits.settings import remove_value, set_value
from cluster_cli.render.node_edits.yaml_text import find, read, with_entry, with_setting

KEY = "release"


def set_release(text: str, release: str, others: Collection[tuple[str, str]], nodes: Collection[str]) -> str:
    """Return the text with a release for the whole lab.

    Args:
        others: The (node, release) pairs of the nodes that keep a different release.
        nodes: The nodes whose own `release` is removed, because it now equals that of the lab.
    """
    for node, own in others:
        text = set_value(text, node, KEY, own)
    for node in nodes:
        text = remove_value(text, node, KEY)
    root = read(text)
    lab = find(root, "lab")
    if lab is None:
        provider = find(root, "provider")
        assert provider  # the topology describes a lab
        return with_entry(text, *provider, f"lab: {{{KEY}: {release}}}")
    settings = lab[0].entries[lab[1]].value
    current = find(settings, KEY)
    if current is None:
        return with_setting(text, settings, f"{KEY}: {release}")
    value = current[0].entries[current[1]].value
    return text[: value.start] + release + text[value.end :]
