"""A topology that expands to more than the limits is refused before it is expanded."""

import pytest

from cluster_cli.render.load import TopologyError, parse
from cluster_cli.topology import shorthand

HEAD = "name: big\nnetwork: {subnet: 10.0.0.0/8}\n"
ONE_NODE = "nodes: {a: {address: 10.0.0.1}}\n"
ROUTES = "{routes: [" + "{to: 10.0.0.0/8}, " * 600 + "]}"


def racks(count: int, settings: str = "address: 10.{}.0.1") -> str:
    return "nodes:\n" + "".join(f"  r{i}n[1:1000]: {{{settings.format(i)}}}\n" for i in range(count))


def web(patterns: str) -> str:
    return f"{ONE_NODE}web: {{shop: {{nodes: [{patterns}]}}}}\n"


TOO_LARGE = {
    "ranges in keys": (racks(101), "more than 100,000 names"),
    "ranges in a list": (web('"w[1:1000]", ' * 101), "more than 100,000 names"),
    "aliases of a range": ('x-a: &a "w[1:1000]"\n' + web("*a, " * 101), "more than 100,000 names"),
    "settings of a range": (f"nodes:\n  w[1:1000]: {ROUTES}\n", "more than 1,000,000 values"),
    "ranges in settings": ("nodes:\n  w[1:2]: {routes: [" + '"[1:1000]", ' * 101 + "]}", "100,000 names"),
    "defaults": (f"{racks(1)}node_defaults: {ROUTES}\n", "more than 1,000,000 values"),
    "a long name": (web(f'"{"w" * 110_000}[1:1000]"'), "more than 1,000,000 values"),
    "aliases of a long text": (f"x-a: &a {'w' * 110_000}\n" + web("*a, " * 1000), "more than 1,000,000 values"),
    "aliases in aliases": (
        "x-0: &a0 []\n" + "".join(f"x-{i + 1}: &a{i + 1} [[[[*a{i}]]]]\n" for i in range(100)) + ONE_NODE,
        "nested too deeply",
    ),
}


@pytest.mark.parametrize("case", TOO_LARGE)
def test_too_much_is_refused_without_expanding_it(case: str, monkeypatch: pytest.MonkeyPatch) -> None:
    text, message = TOO_LARGE[case]
    monkeypatch.setattr(shorthand, "expand", lambda _: pytest.fail("a range was expanded"))
    with pytest.raises(TopologyError, match=message):
        parse(HEAD + text)


@pytest.mark.parametrize(
    "pattern", ["w" + "[1:1]" * 3000, "w" + "[1:2]" * 3000, f"w[1:{'9' * 90}]", f"w[1:{'9' * 5000}]"], ids=len
)
def test_an_absurd_range_is_a_problem_with_a_short_message(pattern: str) -> None:
    with pytest.raises(TopologyError) as caught:
        parse(HEAD + web(f'"{pattern}"'))
    assert max(map(len, caught.value.rows)) < 300


def test_thousands_of_nodes_are_read() -> None:
    text = racks(2, 'address: 10.{0}.0.1, ssh: {{host: "gate{0}:[2001:3000]"}}')
    assert parse(HEAD + text).nodes["r1n1000"].ssh.host == "gate1:3000"


def test_a_mistake_in_thousands_of_nodes_is_reported_once_for_each_range() -> None:
    with pytest.raises(TopologyError) as caught:
        parse(HEAD + racks(2, "address: 10.{}.0.1, wieght: 1"))
    assert len(caught.value.rows) == 2
