"""Each invalid part of a topology is reported once, without follow-on errors."""

from collections.abc import Iterator
from itertools import count
from typing import Any
from unittest.mock import patch

import pytest

from cluster_cli.render.load import TopologyError, parse
from cluster_cli.topology import shorthand, templates
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.syntax import Position, Tree, read
from cluster_cli.topology.validation import valid_keys, valid_parts, without_paths
from tests.paths import ROOT

GARBAGE = [{"x": 1}]
SOURCES = {name: templates.render_template(name, "demo") for name in templates.template_names()}
SOURCES |= {path.parent.name: path.read_text() for path in (ROOT / "inventories").glob("*/topology.yml")}


def paths(tree: Any, prefix: FieldPath = ()) -> Iterator[FieldPath]:
    """Return every path of a tree."""
    for step, value in (
        tree.items() if isinstance(tree, dict) else enumerate(tree) if isinstance(tree, list) else ()
    ):
        yield (*prefix, step)
        yield from paths(value, (*prefix, step))


def with_value(tree: Any, path: FieldPath, value: Any) -> Any:
    """Return a copy of the tree with another value at `path`."""
    if not path:
        return value
    step, *rest = path
    if isinstance(tree, dict):
        return tree | {step: with_value(tree[step], tuple(rest), value)}
    return [with_value(old, tuple(rest), value) if i == step else old for i, old in enumerate(tree)]


def with_positions(value: Any, columns: Iterator[int]) -> Tree:
    """Return the value as the parser would return it from a text of one line."""
    if not isinstance(value, dict | list):
        return Tree(value)
    items = value.items() if isinstance(value, dict) else enumerate(value)
    parts = {key: (Position(1, next(columns)), with_positions(part, columns)) for key, part in items}
    return Tree.from_map(parts) if isinstance(value, dict) else Tree.from_list(parts)


def problems_in(tree: Any) -> list[Problem]:
    """Return the problems of an invalid tree. Skip the YAML parser, which would take most of the time."""
    parsed = with_positions(tree, count(1)), []
    with patch.object(shorthand, "read", lambda _: parsed), pytest.raises(TopologyError) as raised:
        parse("")
    return [problem for _, problem in raised.value.problems]


@pytest.mark.parametrize("source", SOURCES)
def test_a_broken_part_is_the_only_problem(source: str) -> None:
    tree = read(SOURCES[source])[0].plain
    for path in paths(tree):
        for problem in problems_in(with_value(tree, path, GARBAGE)):
            assert problem.path[: len(path)] == path, f"{path} is broken, but the error is: {problem}"


@pytest.mark.parametrize("source", SOURCES)
def test_a_misspelt_field_is_the_only_problem(source: str) -> None:
    tree = read(SOURCES[source])[0].plain
    for path in paths(tree):
        fields = set(valid_keys(path))
        parent, key = path[:-1], path[-1]
        if key not in fields or (
            parent and parent[-1] in ("nodes", "web", "frontends", "backends", "load_balancers")
        ):
            continue
        section = tree
        for step in parent:
            section = section[step]
        renamed = {(f"{key}q" if name == key else name): value for name, value in section.items()}
        messages = {str(problem) for problem in problems_in(with_value(tree, parent, renamed))}
        dotted = ".".join(map(str, parent))
        prefix = f"{dotted}." if dotted else ""
        expected = f'{prefix}{key}q: unknown key (did you mean "{key}"?)'
        assert expected in messages
        assert messages - {expected} <= {f"{prefix}{key}: is required but missing (add it)"}


def test_a_node_can_have_the_same_name_as_a_field() -> None:
    assert set(valid_keys(("nodes", "ssh", "wieght"))) == set(valid_keys(("nodes", "web1", "wieght")))
    assert "weight" in valid_keys(("nodes", "ssh", "wieght"))


def test_rules_check_the_valid_parts() -> None:
    tree = read(SOURCES["lab"])[0].plain
    tree = with_value(tree, ("nodes", "web1"), {"weight": "much"})
    tree = with_value(tree, ("time", "servers"), ["ops1", "nobody"])
    assert [problem.path for problem in problems_in(tree)] == [("nodes", "web1", "weight"), ("time", "servers", 1)]


def test_an_invalid_provider_gives_no_partial_topology() -> None:
    assert valid_parts({"name": "shop", "provider": "pod", "nodes": {"a": {}}}).topology is None


def test_without_removes_a_path_from_a_tree() -> None:
    tree = {"a": [{"b": 1, "c": 2}], "d": 3}
    assert without_paths(tree, [("a", 0, "b")]) == {"a": [{"c": 2}], "d": 3}
    assert without_paths(tree, [("d",)]) == {"a": [{"b": 1, "c": 2}]}
    assert without_paths(tree, [("e", "f")]) == tree
