"""Changing a setting of one node leaves all other text as it is."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.render.node_edits.settings import remove_value, set_value

HEAD = "name: shop\nprovider: podman\n"
FORMS = {
    "empty": ("nodes:\n  a: {}\n  b: {}\n", "  a: {drained: true}\n"),
    "in brackets": ("nodes:\n  a: {weight: 2} # big\n  b: {}\n", "  a: {weight: 2, drained: true} # big\n"),
    "all in brackets": ("nodes: {a: {weight: 2}, b: {}}\n", "nodes: {a: {weight: 2, drained: true}, b: {}}\n"),
    "lines": (
        "nodes:\n  a:\n    weight: 2 # big\n\n  # others\n  b: {}\n",
        "    weight: 2 # big\n    drained: true\n\n  # others\n",
    ),
    "a range": ('nodes:\n  "a[1:3]": {}\n  a: {}\n  b: {}\n', "  a: {drained: true}\n"),
    "merged": ("x-rack: &rack {site: r}\nnodes: {a: {<<: *rack}, b: *rack}\n", "a: {<<: *rack, drained: true}"),
}


@pytest.mark.parametrize(("text", "expected"), FORMS.values(), ids=FORMS)
def test_a_value_is_set_and_removed(text: str, expected: str) -> None:
    changed = set_value(text, "a", "drained", "true")
    assert expected in changed
    assert [name for name, node in parse(HEAD + changed).nodes.items() if node.drained] == ["a"]
    assert set_value(changed, "a", "drained", "true") == changed
    assert remove_value(changed, "a", "drained") == text
    assert remove_value(text, "a", "drained") == text


def test_a_node_of_a_range_gets_its_own_entry() -> None:
    text = "nodes:\n  web[1:3]: {weight: 2} # all\n  b: {}\n"
    changed = set_value(text, "web2", "drained", "true")
    assert changed == "nodes:\n  web[1:3]: {weight: 2} # all\n  web2: {drained: true}\n  b: {}\n"
    assert parse(HEAD + changed).nodes["web2"].weight == 2
    assert remove_value(changed, "web2", "drained") == text


def test_an_alias_is_merged() -> None:
    text = "x-rack: &rack {site: r}\nnodes: {a: *rack, b: *rack}\n"
    changed = set_value(text, "a", "drained", "true")
    assert "a: {<<: *rack, drained: true}, b: *rack" in changed
    assert parse(HEAD + changed).nodes["a"].site == "r"


def test_a_node_is_kept_when_its_only_setting_is_removed() -> None:
    text = "nodes:\n  a:\n    drained: true # broken disk\n  b: {}\n"
    assert remove_value(text, "a", "drained") == "nodes:\n  a: {} # broken disk\n  b: {}\n"


def test_comments_above_the_only_setting_are_kept() -> None:
    text = "nodes:\n  a: # rack 1\n    # bought in May\n    drained: true\n  b: {}\n"
    changed = remove_value(text, "a", "drained")
    assert changed == text.replace("drained: true", "{}")
    assert parse(HEAD + set_value(changed, "a", "drained", "true")).nodes["a"].drained
