"""The controllers of a database with two sites, on simulated servers and a simulated network.

The "witness" is a node at a third site that holds no data. The "lease" is how long a site continues to accept
writes after it has lost contact with both the witness and the other site.

The randomised test cuts links, restarts sites and switches the active site. It checks after every step that at
most one site accepts writes, and at the end that both sites have the same data.
"""

import random
from dataclasses import dataclass, field, replace

import pymysql
import pytest

from cluster_node.sites import base_controller, controller, follower, store
from cluster_node.sites.controller import Controller
from cluster_node.sites.peers import FRESH_SECONDS, Reply
from cluster_node.sites.record import Record
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import NodeState, Receiver, next_history

SITES = {"e1": "east", "e2": "east", "e3": "east", "w1": "west", "w2": "west", "w3": "west", "witness": ""}
OTHER_SITE = {"east": "west", "west": "east"}
LEASE, STEP = 10, 0.5


@dataclass
class Group:
    """The servers of a site. Each entry of `log` is a transaction that writes a row or starts a new history.

    A site starts a new "history" each time it begins to accept writes.
    """

    uuid: str
    log: list = field(default_factory=list)
    running: bool = True

    @property
    def position(self):
        return f"1-1-{len(self.log)}" if self.log else ""

    @property
    def history(self):
        return next((entry for entry in reversed(self.log) if not isinstance(entry, int)), None)


@dataclass
class Node:
    """A node. The same object also fakes the node's database server and its view of the other nodes."""

    world: "Simulation"
    name: str
    record: Record = field(default_factory=lambda: Record("east"))
    confirmed: int | None = None
    writable: bool = False
    receiver: Receiver | None = None
    latest: tuple = (0.0, None)
    answers: dict = field(default_factory=dict)
    connection = type("Connection", (), {"open": False})

    def fresh(self):
        oldest = self.world.now - FRESH_SECONDS
        return {name: reply for name, reply in self.answers.items() if reply.state and reply.observed > oldest}

    def agreed(self, term):
        return {name: reply.asked for name, reply in self.answers.items() if reply.term == term}

    def keep(self, record):
        self.record = max(self.record, record, key=lambda candidate: candidate.order)


class Simulation:
    """A simulation of both sites.

    The simulation acts as the database engine. It also patches the module `store`, so that each node's state is
    kept in its `Node` object instead of on disk.

    `primaries` maps each site to the one node that is allowed to write. The mapping is empty for Galera.
    """

    fence = "/nonexistent"

    def __init__(self, monkeypatch, lease=LEASE, with_primaries=False):
        monkeypatch.setattr(controller, "create_engine", lambda _: self)
        self.primaries = {"east": "e2", "west": "w2"} if with_primaries else {}
        self.now, self.rows, self.cut, self.lease = 1000.0, 0, set(), lease
        self.groups = {site: Group(site) for site in OTHER_SITE}
        self.sites = {name: site for name, site in SITES.items() if site or lease}
        self.nodes = {name: Node(self, name) for name in self.sites}
        self.controllers = {name: self.new_controller(name) for name, site in self.sites.items() if site}
        self.node = self.nodes["e1"]
        monkeypatch.setattr(store, "keep_newer", lambda _, record: self.node.keep(record))
        monkeypatch.setattr(store, "confirm", lambda _, term: setattr(self.node, "confirmed", term))
        monkeypatch.setattr(store, "is_confirmed", lambda _, term: self.node.confirmed == term)
        monkeypatch.setattr(store, "forget_confirmation", lambda _: setattr(self.node, "confirmed", None))
        monkeypatch.setattr(controller, "Server", lambda **_: self.node)
        monkeypatch.setattr(controller, "write_permit", lambda *_: None)
        monkeypatch.setattr(Pair, "copy_source", lambda *_: self)
        for module in (base_controller, controller, follower):
            monkeypatch.setattr(module, "seconds_since_boot", lambda: self.now)

    def new_controller(self, name):
        addresses = {node: node for node in self.sites}
        return Controller(
            Pair("east", "west", name, addresses, self.sites, self.lease, {}, "", "", 10, 1, 1, ""),
            self.nodes[name],
        )

    def get_json(self, *_, **__):
        return {"reaches_back": True}

    def prepare(self, *_):
        pass

    def receiver(self, node):
        return node.receiver

    def position(self, node):
        return self.groups[self.sites[node.name]].position

    def may_write(self, name):
        return self.primaries.get(self.sites[name], name) == name

    def elect(self, site, rng):
        """Give a site another primary. The previous primary becomes read-only by itself."""
        if self.primaries:
            self.nodes[self.primaries[site]].writable = False
            self.primaries[site] = rng.choice(self.at(site)).name

    def observe(self, node, term):
        site = self.sites[node.name]
        group = self.groups[site]
        if not group.running:
            raise pymysql.OperationalError(2002, "down")
        members = tuple(member.name for member in self.at(site))
        facts = (members, group.uuid, group.position, node.writable, group.history, node.receiver)
        return NodeState(node.name, site, term, True, *facts, may_write=self.may_write(node.name))

    def close(self, node):
        node.writable = False

    def open_for_writes(self, node):
        assert self.may_write(node.name)
        node.writable = True

    def write_history(self, _node, own, after):
        group = self.groups[own.site]
        assert after in (None, group.position)
        group.log.append(next_history(own, after or ""))

    def start_receiving(self, node, source, after):
        own, other = self.groups[self.sites[node.name]], self.groups[self.sites[source]]
        assert self.may_write(node.name)
        assert (after, other.log[: len(own.log)]) == (own.position, own.log), "it would follow other data"
        node.receiver = Receiver(source, True, True)

    def stop_receiving(self, node):
        node.receiver = replace(node.receiver, receives=False)

    def remove_source(self, node):
        node.receiver = None

    def at(self, site):
        return [self.nodes[name] for name, own in self.sites.items() if own == site]

    def reaches(self, one, other):
        down = {site for site, group in self.groups.items() if not group.running}
        return not {one, other} & down and (one == other or not {one, other} & self.cut)

    def writable(self):
        return [site for site in OTHER_SITE if any(node.writable for node in self.at(site))]

    def run(self, seconds, rng=None):
        """Advance the clock. Clients write a row to each writable site in every step."""
        for _ in range(int(seconds / STEP)):
            self.now += STEP
            names = list(self.nodes)
            for name in rng.sample(names, len(names)) if rng else names:
                self.step(self.nodes[name])
            for site in self.writable():
                self.rows += 1
                self.groups[site].log.append(self.rows)

    def step(self, node):
        self.node, site = node, self.sites[node.name]
        for other in self.nodes.values():
            if other is not node and self.reaches(site, self.sites[other.name]):
                other.keep(node.record)
                node.keep(other.record)
                node.answers[other.name] = Reply(self.now, other.latest[0], other.record.term, other.latest[1])
        if site and self.groups[site].running:
            if node.receiver and node.receiver.receives and self.reaches(site, OTHER_SITE[site]):
                own = self.groups[site].log
                own.extend(self.groups[OTHER_SITE[site]].log[len(own) :][:3])
            node.latest = self.now, self.controllers[node.name].check(node.record)
        assert len(self.writable()) <= 1 or not self.lease
        assert sum(bool(member.receiver) for member in self.at(site)) <= 1

    def stop(self, site):
        self.groups[site].running = False
        for node in self.at(site):
            self.nodes[node.name] = Node(self, node.name, node.record)
            self.controllers[node.name] = self.new_controller(node.name)

    def start(self, site):
        self.groups[site].running = True

    def copy(self, site):
        self.stop(site)
        self.groups[site] = Group(f"{site} {self.now}", list(self.groups[OTHER_SITE[site]].log))

    def move(self, site):
        """Record the new active site on that site's nodes and on the witness, as `cluster site switch` does."""
        record = max(
            (node.record for node in self.nodes.values()), key=lambda candidate: candidate.order
        ).moved_to(site, self.now)
        for node in (*self.at(site), *self.at("")):
            node.keep(record)
        return record

    def promote(self, site):
        record = self.move(site)
        self.run(self.lease + 3)
        for node in self.at(site):
            node.confirmed = record.term
            node.keep(record.next_step(alone=True))
        self.run(5)

    def state(self, name):
        return self.nodes[name].latest[1]

    def is_same(self):
        shorter, longer = sorted((group.log for group in self.groups.values()), key=len)
        return longer[: len(shorter)] == shorter and len(longer) - len(shorter) <= 3


def start_paired_sites(monkeypatch, lease=LEASE, with_primaries=False):
    world = Simulation(monkeypatch, lease, with_primaries)
    world.run(3)
    assert world.writable() == ["east"]
    assert (world.state("w1").problem, world.state("w1").needs_copy) == ("it has no copy of the data yet", True)
    world.copy("west")
    world.run(5)
    assert world.is_same()
    assert not world.nodes["witness" if lease else "w1"].record.alone
    return world


@pytest.fixture(params=[False, True], ids=["galera", "with primaries"])
def world(monkeypatch, request):
    return start_paired_sites(monkeypatch, with_primaries=request.param)


def test_the_other_site_replicates_from_a_replica_even_after_an_election(monkeypatch):
    world, rng = start_paired_sites(monkeypatch, with_primaries=True), random.Random(1)
    for site in ["east", "west"] * 5:
        world.elect(site, rng)
        world.run(15)
        assert world.nodes[world.primaries["east"]].writable
        assert world.nodes[world.primaries["west"]].receiver.source != world.primaries["east"]
        assert world.is_same()


def test_the_nodes_finish_a_switch_by_themselves(world):
    for site in ("west", "east"):
        world.move(site)
        world.run(10)
        assert world.writable() == [site]
        assert world.is_same()
        assert [entry for entry in world.groups[site].log if isinstance(entry, int)] == list(
            range(1, world.rows + 1)
        )


def test_a_switch_waits_for_the_last_writes_and_can_be_reversed(world):
    world.cut = {"west"}
    world.run(2)
    world.move("west")
    world.run(30)
    assert world.writable() == []
    world.cut = set()
    world.move("east")
    world.run(15)
    assert world.writable() == ["east"]
    assert world.is_same()


@pytest.mark.parametrize(("cut", "writable"), [("east", []), ("west", ["east"]), ("", ["east"])])
def test_the_active_site_needs_the_witness_or_the_other_site(world, cut, writable):
    world.cut = {cut}
    world.run(LEASE + 2)
    assert world.writable() == writable
    world.cut = set()
    world.run(30)
    assert world.writable() == ["east"]
    assert world.is_same()


def test_a_diverged_site_does_not_replicate_from_the_active_site(world):
    world.cut = {"east"}
    world.promote("west")
    world.cut = set()
    world.run(10)
    assert world.writable() == ["west"]
    assert (world.state("e1").problem, world.state("e1").needs_copy) == ("it has writes that west lacks", True)
    assert world.state("e1").delay is None


def test_without_a_witness_a_site_continues_alone_but_restarts_read_only(monkeypatch):
    world = start_paired_sites(monkeypatch, lease=0)
    world.cut = {"east"}
    world.run(60)
    assert world.writable() == ["east"]
    world.stop("east")
    world.start("east")
    world.run(30)
    assert world.writable() == []
    assert "may have been promoted" in world.state("e1").problem


@pytest.mark.parametrize("kept", [0, -5], ids=["new machines", "older state"])
def test_an_active_site_that_has_lost_data_stays_read_only(world, kept):
    world.stop("east")
    world.groups["east"] = Group("east", world.groups["east"].log[:kept])
    world.run(20)
    assert world.writable() == []
    assert world.state("e1").problem == "it has lost data"


@pytest.mark.parametrize("seed", range(12))
def test_random_faults_never_leave_two_writable_sites(world, seed):
    rng, active = random.Random(seed), "east"
    for _ in range(6):
        fault, site = rng.choice(["switch", "cut", "restart", "disaster"]), rng.choice(list(OTHER_SITE))
        if fault == "switch":
            active = OTHER_SITE[active]
            world.move(active)
        elif fault == "cut":
            world.cut = {rng.choice([site, ""])}
        elif fault == "restart":
            world.stop(site)
        else:
            world.cut, active = {active}, OTHER_SITE[active]
            world.promote(active)
        world.elect(site, rng)
        world.run(rng.uniform(1, 20), rng)
        world.cut = set()
        world.start(site)
        world.run(15, rng)
        if fault == "disaster":
            world.copy(OTHER_SITE[active])
        world.run(15, rng)
        assert world.writable() == [active]
        assert world.is_same()
