"""Set the Debian release of a lab in one place, `lab.release`, instead of in each node's settings."""

from collections.abc import Collection

from cluster_cli.render.node_edits.settings import remove_value, set_value
from cluster_cli.render.node_edits.yaml_text import find_key, parse_yaml, with_entry, with_setting

KEY = "release"


def set_release(text: str, release: str, exceptions: Collection[tuple[str, str]], nodes: Collection[str]) -> str:
    """Return the text with `lab.release` set to this release.

    Args:
        exceptions: The (node, release) pairs of the nodes that keep a different release.
        nodes: The nodes whose own `release` is removed, because it equals the new `lab.release`.
    """
    for node, node_release in exceptions:
        text = set_value(text, node, KEY, node_release)
    for node in nodes:
        text = remove_value(text, node, KEY)
    root = parse_yaml(text)
    lab = find_key(root, "lab")
    if lab is None:
        provider = find_key(root, "provider")
        assert provider  # the topology describes a lab
        return with_entry(text, *provider, f"lab: {{{KEY}: {release}}}")
    settings = lab[0].entries[lab[1]].value
    current = find_key(settings, KEY)
    if current is None:
        return with_setting(text, settings, f"{KEY}: {release}")
    value = current[0].entries[current[1]].value
    return text[: value.start] + release + text[value.end :]
