"""Property-based tests for parsing and rendering topologies.

Random input is either parsed, or rejected with an error that has a line and a column. Every valid topology gives
a valid inventory.
"""

import copy
import json
from typing import Any

from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from cluster_cli.render.hosts import render
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.inventory_file import build_document
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.topology import templates
from cluster_cli.topology.model import Topology
from cluster_cli.topology.syntax import read
from tests.connections import ACCESS

SETTINGS = settings(
    max_examples=120,
    deadline=None,
    derandomize=False,
    print_blob=True,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large],
)
VALID = [read(templates.render_template(name, "shop"))[0].plain for name in templates.template_names()]
WORDS = st.sampled_from(
    [
        "name",
        "nodes",
        "provider",
        "web1",
        "lb1",
        "load_balancers",
        "web",
        "address",
        "10.0.0.1",
        "podman",
        "",
        "<<",
        "*a",
    ]
)
SCALARS = (
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=12) | WORDS | st.dates().map(str)
)
TREES = st.recursive(
    SCALARS,
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(st.text(max_size=6) | WORDS, inner, max_size=4),
    max_leaves=12,
)
REPEATED = "repetition of "  # a key prefix that is removed from the final text, which creates a duplicate key
YAMLISH = st.text(alphabet=st.sampled_from(list("ab1:-? \n\t{}[],&*!|>'\"#%@<.~0\r\u2028\x85é")), max_size=60)


def parse_or_check_error(text: str) -> Topology | None:
    """Return the topology, or None after checking the error."""
    try:
        return parse(text)
    except TopologyError as error:
        check_positions(error, text)
        return None


def check_positions(error: TopologyError, text: str) -> None:
    """Check that every problem has a position in the text and is printable."""
    lines = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n").split("\n")
    assert error.rows
    for position, problem in error.problems:
        assert 1 <= position.line <= len(lines), (position, problem)
        assert 1 <= position.column <= len(lines[position.line - 1]) + 1, (position, problem)
    for row in error.rows:
        assert row.isprintable(), row
        assert "[key]" not in row, "this is how pydantic marks an error in the key of a map"


@SETTINGS
@given(st.text(max_size=200) | YAMLISH)
def test_random_text_is_parsed_or_rejected(text: str) -> None:
    parse_or_check_error(text)


@SETTINGS
@given(
    YAMLISH,
    st.sampled_from([templates.render_template(name, "shop") for name in templates.template_names()]),
    st.data(),
)
def test_a_file_with_inserted_text_is_parsed_or_rejected(inserted: str, valid: str, data: st.DataObject) -> None:
    at = data.draw(st.integers(0, len(valid)))
    parse_or_check_error(valid[:at] + inserted + valid[at:])


@SETTINGS
@given(TREES | st.fixed_dictionaries({"name": SCALARS, "nodes": TREES, "load_balancers": TREES, "web": TREES}))
def test_a_random_structure_is_parsed_or_rejected(tree: Any) -> None:
    parse_or_check_error(json.dumps(tree))


def pick_entry(draw: st.DrawFn, tree: Any) -> tuple[Any, Any]:
    """Return a map or a list in the tree, and one of its keys or positions."""
    key = draw(st.sampled_from(sorted(tree) if isinstance(tree, dict) else range(len(tree))))
    descend = isinstance(tree[key], dict | list) and tree[key] and draw(st.booleans())
    return pick_entry(draw, tree[key]) if descend else (tree, key)


def mutate(draw: st.DrawFn, parent: Any, key: Any) -> None:
    """Delete, replace, rename or repeat a part of a tree."""
    action = draw(
        st.sampled_from(["delete", "replace", *(["rename", "repeat"] if isinstance(parent, dict) else [])])
    )
    if action == "repeat":
        parent[REPEATED + key] = parent[key]
    elif action == "replace":
        parent[key] = draw(TREES)
    else:
        old = parent.pop(key)
        if action == "rename":
            parent[draw(WORDS | st.text(max_size=5))] = old


@st.composite
def mutated_topologies(draw: st.DrawFn) -> str:
    """Return the text of a valid topology after up to three changes."""
    tree = copy.deepcopy(draw(st.sampled_from(VALID)))
    for _ in range(draw(st.integers(1, 3))):
        if tree:
            mutate(draw, *pick_entry(draw, tree))
    return json.dumps(tree).replace(REPEATED, "")


@SETTINGS
@given(mutated_topologies())
def test_a_mutated_topology_is_rendered_or_rejected(text: str) -> None:
    topology = parse_or_check_error(text)
    if topology:
        check_inventory(topology, render(topology, ACCESS))


@st.composite
def topologies(draw: st.DrawFn) -> dict[str, Any]:
    """Return a random valid topology."""
    balancers = [f"lb{i}" for i in range(1, draw(st.integers(2, 5)) + 1)]
    servers = [f"web{i}" for i in range(1, draw(st.integers(1, 6)) + 1)]
    engine = draw(st.sampled_from(["haproxy", "nginx"]))
    mode = draw(st.sampled_from(["http", "tcp"]))
    port = draw(st.integers(1024, 8000))
    vips = draw(st.lists(st.integers(200, 250), unique=True, max_size=4))
    nodes: dict[str, Any] = {name: {} for name in draw(st.permutations([*balancers, *servers]))}
    for number, name in enumerate(nodes):
        if draw(st.booleans()):
            nodes[name]["address"] = f"10.77.3.{100 + number}"
        if name in servers:
            nodes[name]["weight"] = draw(st.integers(1, 256))
    virtual = [
        {"address": f"10.77.3.{last}"}
        | ({"prefer": draw(st.sampled_from(balancers))} if draw(st.booleans()) else {})
        for last in vips
    ]
    return {
        "name": "shop",
        "provider": draw(st.sampled_from(["podman", "docker"])),
        "network": {"subnet": "10.77.3.0/24"},
        "nodes": nodes,
        "time": {"servers": draw(st.lists(st.sampled_from(list(nodes)), min_size=1, unique=True))},
        "load_balancers": {
            "edge": {
                "engine": engine,
                "nodes": balancers,
                "virtual_ips": virtual,
                "frontends": {"web": {"bind": draw(st.integers(1024, 8000)), "mode": mode, "backend": "web"}},
                "backends": {
                    "web": {
                        "nodes": draw(st.lists(st.sampled_from(servers), min_size=1, unique=True)),
                        "port": port,
                        "mode": mode,
                        "balance": draw(st.sampled_from(["roundrobin", "leastconn", "source"])),
                        "sticky": draw(st.sampled_from(["none", "source"])),
                        "check": {
                            "interval": f"{draw(st.integers(1, 5000))}ms",
                            "fall": draw(st.integers(1, 100)),
                        },
                    }
                },
            }
        },
        "web": {"web": {"nodes": servers, "port": port, "engine": draw(st.sampled_from(["nginx", "apache"]))}},
    }


def check_inventory(topology: Topology, inventory: Inventory) -> None:
    """Check the invariants that hold for every inventory."""
    json.dumps(build_document(inventory), allow_nan=False)
    addresses = [host.address for host in inventory.hosts]
    assert len(set(addresses)) == len(addresses) == len(topology.nodes)
    internal = {host.addresses["cluster"] for host in inventory.hosts}
    priorities: dict[str, list[int]] = {}
    for host in inventory.hosts:
        for instance in host.vars.get("keepalived_instances", []):
            priorities.setdefault(instance["virtual_address"], []).append(instance["priority"])
            assert 1 <= instance["router_id"] <= 255
            assert len(instance["peers"]) == len(set(instance["peers"]))
            assert host.address not in instance["peers"]
            assert instance["virtual_address"].split("/")[0] not in addresses
        for backend in host.vars.get("haproxy_backends", []) + host.vars.get("nginx_backends", []):
            assert backend["servers"]
            assert all(server["address"] in internal for server in backend["servers"])
    for values in priorities.values():
        assert len(set(values)) == len(values)
        assert all(1 <= priority <= 254 for priority in values)


@SETTINGS
@given(topologies())
def test_every_valid_topology_gives_a_valid_inventory(tree: dict[str, Any]) -> None:
    topology = parse(json.dumps(tree))
    inventory = render(topology, ACCESS)
    check_inventory(topology, inventory)
    for vip in topology.load_balancers["edge"].virtual_ips:
        address = f"{vip.address}/24"
        top = max(
            (instance["priority"], host.name)
            for host in inventory.hosts
            for instance in host.vars.get("keepalived_instances", [])
            if instance["virtual_address"] == address
        )
        assert top[1] == (vip.prefer or "lb1")
