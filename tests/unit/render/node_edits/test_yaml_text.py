"""In every YAML style, adding or removing an entry of a map or list leaves the other entries as they are."""

import pytest

from cluster_cli.render.node_edits.yaml_text import parse_yaml, with_entry, without_entry

STYLES = {
    "brackets": ("a: [x, y, z] # c", ["a: [y, z] # c", "a: [x, z] # c", "a: [x, y] # c"]),
    "lines": (
        "a: # all\n  - x # 1\n  - y # 2\n\n  # last\n  - z\n",
        [
            "a: # all\n  - y # 2\n\n  # last\n  - z\n",
            "a: # all\n  - x # 1\n\n  # last\n  - z\n",
            "a: # all\n  - x # 1\n  - y # 2\n\n  # last\n",
        ],
    ),
    "brackets on several lines": (
        "a: [x, # 1\n    y, # 2\n    z]",
        ["a: [y, # 2\n    z]", "a: [x, # 1\n    z]", "a: [x, # 1\n    y, # 2\n    ]"],
    ),
    "brackets with one entry on each line": (
        "a: [\n  x, # 1\n  # next\n  y, # 2\n  z,\n]",
        [
            "a: [\n  # next\n  y, # 2\n  z,\n]",
            "a: [\n  x, # 1\n  # next\n  z,\n]",
            "a: [\n  x, # 1\n  # next\n  y, # 2\n]",
        ],
    ),
    "brackets with a comment on two entries": (
        "a: [x, y, # both\n    z,]",
        ["a: [y, # both\n    z,]", "a: [x, # both\n    z,]", "a: [x, y, # both\n    ]"],
    ),
    "a map in a list": ("a:\n- x: 1\n  y: 2 # c\n  z: 3\n", [
        "a:\n- y: 2 # c\n  z: 3\n", "a:\n- x: 1\n  z: 3\n", "a:\n- x: 1\n  y: 2 # c\n"]),
    "a map": ("a: {x: 1, y: [2], 'z': 3}", ["a: {y: [2], 'z': 3}", "a: {x: 1, 'z': 3}", "a: {x: 1, y: [2]}"]),
}  # fmt: skip


@pytest.mark.parametrize(("text", "expected"), STYLES.values(), ids=STYLES)
def test_one_entry_is_removed(text: str, expected: list[str]) -> None:
    parent = parse_yaml(text).entries[0].value
    parent = parent.entries[0].value if parent.entries[0].value.is_map else parent
    assert [without_entry(text, parent, number) for number in range(3)] == expected
    assert all(parse_yaml(result) for result in expected)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a: [x, y] # c\n", "a: [x, new, y] # c\n"),
        ("a:\n- x # 1\n- y", "a:\n- x # 1\n- new\n- y"),
        ("a:\n  - x", "a:\n  - x\n  - new"),
        ("a: [x, # 1\n  y]", "a: [x, new, # 1\n  y]"),
    ],
)
def test_one_entry_is_added(text: str, expected: str) -> None:
    assert with_entry(text, parse_yaml(text).entries[0].value, 0, "new") == expected
