"""Tests for the plans and errors of `cluster site switch`, `promote` and `rejoin`, and for the site status."""

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.sites import rejoin, site
from cluster_cli.control.sites import promote, switch
from cluster_cli.control.sites.promote import Protection
from cluster_cli.control.table import find_site_targets
from cluster_cli.render.load import parse
from cluster_cli.render.sites import site_risks
from cluster_cli.services.sites import status
from cluster_cli.services.sites.precheck import refuse_existing_data
from cluster_cli.topology.site_pairs import pairs
from cluster_node.sites.record import Record
from cluster_node.sites.state import History, NodeState, Receiver

TOPOLOGY = parse((Path(__file__).parents[3] / "golden/inventories/two-sites.yml").read_text())
PAIR = pairs(TOPOLOGY)["main"]
FOLLOWED = Record("main", step=1, alone=False, lease="witness1 20")
PROMOTED = Record("main-west", step=1)
FIRST_HISTORY = History("a", "main", "main")


def site_states(name, sequence, history=FIRST_HISTORY, **facts):
    nodes = TOPOLOGY.databases[name].nodes
    return {
        node: NodeState(
            node, name, 0, True, nodes, name, f"1-1-{sequence}", history=history, may_write=True, **facts
        )
        for node in nodes
    }


def with_replication(states):
    first = next(iter(states))
    return states | {first: replace(states[first], receiver=Receiver("east1", True, True))}


def reports(states, record=FOLLOWED, witness=True):
    nodes = [*states, *(["witness1"] if witness else [])]
    return Reports(PAIR, frozenset(nodes), dict.fromkeys(nodes, record), states, {})


ACTIVE, PASSIVE = (
    site_states("main", 90, writable=True),
    site_states("main-west", 80, delay=14.0, silence=11.0, backlog=7),
)
HEALTHY = reports(ACTIVE | with_replication(site_states("main-west", 90, delay=1.0, backlog=0)))
TOOK_OVER = site_states("main-west", 99, History("b", "main-west", "main-west", {"a": "1-1-80"}), writable=True)
RETURNED = reports(
    TOOK_OVER | site_states("main", 90, problem="it has writes that main-west lacks", needs_copy=True), PROMOTED
)


@pytest.fixture
def plan(monkeypatch):
    def make_plan(module, name, state, free="900000000000", **options):
        def run(_live, node, command, **_):
            out = "500000000000" if command.startswith("du") else free if node == "east2" else "900000000000"
            return SimpleNamespace(out=out)

        monkeypatch.setattr(LiveDatabase, "run", run)
        monkeypatch.setattr(module, "read_reports", lambda _: state)
        monkeypatch.setattr(site, "is_fenced", lambda _: False)
        return module.make_plan(
            site.DatabaseSite(name, TOPOLOGY.databases[name], SimpleNamespace(topology=TOPOLOGY)), **options
        )

    return make_plan


def test_a_switch_needs_no_confirmation(plan):
    result = plan(switch, "main-west", HEALTHY)
    assert (result.will, result.stake) == ("move the writes from main to main-west", "")


def test_a_switch_waits_for_replication_that_resumes_by_itself(plan, monkeypatch):
    monkeypatch.setattr(switch, "wait_until", lambda *_: HEALTHY)
    assert plan(switch, "main-west", reports(ACTIVE | PASSIVE)).will == "move the writes from main to main-west"


def catch_up(monkeypatch, *backlogs):
    """Wait for the second site. It has the first backlog now, and the next one after each round."""
    first, *later = (reports(ACTIVE | site_states("main-west", 1, delay=1.0, backlog=left)) for left in backlogs)
    monkeypatch.setattr(site, "wait_until", lambda *_: later.pop(0))
    live = site.DatabaseSite("main-west", TOPOLOGY.databases["main-west"], SimpleNamespace(topology=TOPOLOGY))
    return live.catch_up(first)


def test_a_switch_waits_as_long_as_the_backlog_shrinks(monkeypatch):
    assert catch_up(monkeypatch, 670, 400, 87, 0).backlog("main-west") == 0


@pytest.mark.parametrize("backlogs", [(670, 700), (670, 400, 390), (0, 50), (None, 50)])
def test_a_switch_is_refused_if_the_backlog_stays(monkeypatch, backlogs):
    with pytest.raises(ClusterError, match="main-west lags behind"):
        catch_up(monkeypatch, *backlogs)


@pytest.mark.parametrize(("stored", "expected"), [({"west1"}, [1]), (set(), [1, 7])])
def test_the_record_of_a_move_goes_to_all_nodes_only_if_the_first_one_fails(monkeypatch, stored, expected):
    node_counts = []
    monkeypatch.setattr(
        switch, "send_record", lambda _live, _record, nodes: node_counts.append(len(nodes)) or stored
    )
    switch.begin_move(SimpleNamespace(name="main-west"), HEALTHY)
    assert node_counts == expected


def test_a_promotion_fails_if_no_node_stores_it(monkeypatch):
    live = SimpleNamespace(name="main-west", nodes=[], on_all=lambda *_: {})
    monkeypatch.setattr(promote, "send_record", lambda *_: {"west1"})
    promote.take_over(live, HEALTHY, PROMOTED)
    monkeypatch.setattr(promote, "send_record", lambda *_: set())
    with pytest.raises(ClusterError, match="main-west could not become the active site"):
        promote.take_over(live, HEALTHY, PROMOTED)


@pytest.mark.parametrize(
    ("module", "name", "found", "hint"),
    [
        (switch, "main-west", reports(PASSIVE), "cluster site promote main-west"),
        (switch, "main", RETURNED, "cluster site rejoin main"),
        (switch, "main-west", reports(ACTIVE), "cluster recover main-west"),
        (promote, "main-west", reports({"west1": PASSIVE["west1"]}), "stop the server of west2"),
        (promote, "main-west", HEALTHY, "cluster site switch main-west"),
        (promote, "main-west", reports(site_states("main-west", 3, None)), "cluster restore"),
        (rejoin, "main-west", RETURNED, "cluster site rejoin main"),
        (rejoin, "main", reports(TOOK_OVER, PROMOTED), "cluster up"),
        (rejoin, "main-west", reports(site_states("main", 3, None) | PASSIVE), "cluster status"),
    ],
    ids=[
        "lost",
        "diverged",
        "down",
        "silent member",
        "working",
        "empty",
        "active",
        "silent",
        "from an empty site",
    ],
)
def test_a_refusal_names_the_right_command(plan, module, name, found, hint):
    with pytest.raises(ClusterError) as raised:
        plan(module, name, found, **({"clone": False} if module is rejoin else {}))
    assert hint in raised.value.hint


@pytest.mark.parametrize(
    ("found", "protection"),
    [
        (reports(ACTIVE | PASSIVE), Protection.FENCE),
        (reports(PASSIVE), Protection.LEASE),
        (reports(PASSIVE | {"east1": ACTIVE["east1"]}), Protection.LEASE),
        (reports(PASSIVE, witness=False), Protection.NONE),
        (reports(PASSIVE, Record("main")), Protection.NONE),
        (reports(PASSIVE, replace(FOLLOWED, lease="witness1 60")), Protection.NONE),
        (reports({"west1": replace(PASSIVE["west1"], members=("west1",))}), Protection.NONE),
    ],
    ids=["all answer", "witness", "one answers", "no witness", "no lease yet", "longer lease", "no majority"],
)
def test_a_promotion_names_the_risk_of_two_writers_unless_it_is_protected(plan, found, protection):
    result = plan(promote, "main-west", found)
    assert result.details["protection"] is protection
    assert "will be missing" in result.stake
    assert ("both sites may accept writes" in result.stake) == (protection is Protection.NONE)


def test_a_promotion_shows_the_position_and_the_missing_seconds(plan):
    lines = plan(promote, "main-west", reports(PASSIVE)).evidence
    assert "main-west has received everything up to 1-1-80" in lines
    assert "missing: about 3 s of writes before that contact, and all writes after it" in lines


def test_a_rejoin_is_refused_if_the_copy_does_not_fit_on_a_node(plan):
    with pytest.raises(ClusterError, match="no room for the copy") as caught:
        plan(rejoin, "main", RETURNED, free="300000000000", clone=False)
    assert "east2 has 300 GB free, and needs 200 GB more" in str(caught.value)
    assert "space on east2 is unknown" in plan(rejoin, "main", RETURNED, free="", clone=False).evidence[-1]


def test_a_rejoin_saves_extra_writes_before_it_copies(plan):
    result = plan(rejoin, "main", RETURNED, clone=False)
    assert (result.details["fork"], result.details["copy"]) == ("1-1-80", True)
    assert "main has 10 transactions after 1-1-80 that main-west lacks" in result.evidence
    assert result.stake


def test_a_site_without_extra_writes_follows_without_a_copy(plan):
    result = plan(rejoin, "main", reports(TOOK_OVER | site_states("main", 80), PROMOTED), clone=False)
    assert (result.will, result.stake) == ("let main follow main-west", "")


@pytest.mark.parametrize(
    ("found", "commands"),
    [
        (HEALTHY, []),
        (reports(PASSIVE), ["cluster site promote main-west --dry-run"]),
        (reports(site_states("main", 90)), ["cluster site promote main --dry-run"]),
        (RETURNED, ["cluster site rejoin main"]),
        (
            reports(site_states("main", 90) | PASSIVE, FOLLOWED.moved_to("main-west", 5)),
            ["cluster site switch main-west"],
        ),
        (reports(ACTIVE | with_replication(PASSIVE)), ["cluster status --watch"]),
    ],
    ids=["healthy", "active site lost", "not confirmed", "returned", "moving", "behind"],
)
def test_the_status_names_the_next_command(found, commands):
    document = {
        "sites": {"main": status.describe_pair(found)},
        "databases": {name: {"fenced": False} for name in PAIR.sites},
    }
    assert [problem.command for problem in status.problems(TOPOLOGY, document)] == commands


def test_a_command_accepts_a_database_or_a_site_name():
    def names(name):
        return [
            target.live.name
            for target in find_site_targets(SimpleNamespace(topology=TOPOLOGY), "site-switch", name)
        ]

    assert names("main-west") == ["main-west"]
    assert names("west") == ["main-west", "stock"]
    with pytest.raises(ClusterError, match="not a site of a database"):
        names("north")


def test_validation_does_not_warn_about_services_that_a_second_site_can_take_over():
    assert not [risk for risk in site_risks(TOPOLOGY) if risk.service.startswith(("database", "load balancer"))]


def test_a_database_with_data_of_its_own_cannot_become_a_second_site():
    refuse_existing_data(TOPOLOGY, {"east1": {"schemas": ["shop"], "paired": False}}, {})
    refuse_existing_data(TOPOLOGY, {"west1": {"schemas": ["shop"], "paired": True}}, {})
    with pytest.raises(ClusterError, match="main-west has data of its own"):
        refuse_existing_data(TOPOLOGY, {"west1": {"schemas": ["shop"], "paired": False}}, {})
