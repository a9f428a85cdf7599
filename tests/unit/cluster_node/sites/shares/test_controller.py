"""The controllers of a share with two sites, on simulated GlusterFS bricks and a simulated network.

The "witness" is a node at a third site that holds no data. The "lease" is how long a site continues to accept
writes after it has lost contact with both the witness and the other site.

After every step, at most one site accepts writes, and no written file is lost: each file is either still in a
volume, or was moved aside ("saved").
"""

import random
from dataclasses import dataclass, field, replace

import pytest

from cluster_node.glusterfs.marks import Mark
from cluster_node.sites import base_controller, store
from cluster_node.sites.peers import FRESH_SECONDS, Reply
from cluster_node.sites.record import Record
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import controller, decisions
from cluster_node.sites.shares.worker import Result

SITES = {"e1": "east", "e2": "east", "e3": "east", "w1": "west", "w2": "west", "w3": "west", "witness": ""}
OTHER_SITE = {"east": "west", "west": "east"}
LEASE, STEP = 10, 0.5


@dataclass
class Volume:
    files: set = field(default_factory=set)
    saved: set = field(default_factory=set)
    mark: Mark | None = None


@dataclass
class Node:
    """A node. The same object also fakes the node's brick, its copy worker, and its view of the other nodes."""

    world: "Simulation"
    name: str
    record: Record = field(default_factory=lambda: Record("east"))
    running: bool = True
    is_open: bool = False
    confirmed: int | None = None
    latest: tuple = (0.0, None)
    answers: dict = field(default_factory=dict)
    wanted: object = None
    last: object = None

    def fresh(self):
        oldest = self.world.now - FRESH_SECONDS
        return {name: reply for name, reply in self.answers.items() if reply.state and reply.observed > oldest}

    def agreed(self, term):
        return {name: reply.asked for name, reply in self.answers.items() if reply.term == term}

    def keep(self, record):
        self.record = max(self.record, record, key=lambda candidate: candidate.order)

    def is_up(self):
        return True

    is_guarded = is_up

    def set_open(self, is_open, _until=None):
        self.is_open = is_open
        return True

    def mark(self):
        return self.world.volumes[SITES[self.name]].mark

    def saved(self):
        return ()

    def error(self, _job):
        return self.last.error if self.last else ""

    def want(self, job):
        self.wanted = job


class Simulation:
    def __init__(self, monkeypatch, seed=0):
        self.now, self.cut, self.rng, self.written = 100.0, set(), random.Random(seed), set()
        self.volumes = {site: Volume() for site in OTHER_SITE}
        self.nodes = {name: Node(self, name) for name in SITES}
        self.node = None  # the node whose code runs now
        for module in (base_controller, controller):
            monkeypatch.setattr(module, "seconds_since_boot", lambda: self.now)
        for part in ("Brick", "Worker"):
            monkeypatch.setattr(controller, part, lambda pair: self.nodes[pair.node])
        monkeypatch.setattr(store, "keep_newer", lambda _, record: self.node.keep(record))
        monkeypatch.setattr(store, "confirm", lambda _, term: setattr(self.node, "confirmed", term))
        monkeypatch.setattr(store, "is_confirmed", lambda _, term: self.node.confirmed == term)
        self.controllers = {name: self.controller(name) for name, site in SITES.items() if site}

    def controller(self, name):
        pair = SharePair("east", "west", name, {}, SITES, LEASE, {}, 1, "")
        return controller.ShareController(pair, self.nodes[name])

    def at(self, site):
        return [node for node in self.nodes.values() if SITES[node.name] == site and node.running]

    def reaches(self, one, other):
        sites = {SITES[one.name], SITES[other.name]}
        return one.running and other.running and (len(sites) == 1 or not sites & self.cut)

    def writable(self):
        return [site for site in OTHER_SITE if sum(node.is_open for node in self.at(site)) >= 2]

    def run(self, seconds):
        for _ in range(int(seconds / STEP)):
            self.now += STEP
            for node in self.rng.sample(list(self.nodes.values()), len(self.nodes)):
                self.step(node)
                self.write()

    def step(self, node):
        self.node = node
        for other in self.nodes.values():
            if other is not node and self.reaches(node, other):
                other.keep(node.record)
                node.keep(other.record)
                node.answers[other.name] = Reply(self.now, other.latest[0], other.record.term, other.latest[1])
        if node.running and SITES[node.name]:
            node.latest = self.now, self.controllers[node.name].check(node.record)
            if node.wanted and self.rng.random() < 0.5:
                node.last = Result(node.wanted, 0.0, self.work(node, node.wanted))

    def work(self, node, job):
        """Simulate the rsync job in jobs.py. Return the error message, or "" on success."""
        own, source = self.volumes[SITES[node.name]], self.volumes[OTHER_SITE[SITES[node.name]]]
        if not job.source:
            own.mark = decisions.new_writer_mark(own.mark, job.record)
            return ""
        if not self.reaches(node, self.nodes[job.source]) or not source.mark:
            return "no answer"
        if not decisions.may_copy(own.mark, source.mark, OTHER_SITE[SITES[node.name]], job.record):
            return "other files"
        if decisions.may_have_own_files(own.mark, source.mark):
            own.saved |= own.files - source.files
        own.files, own.mark = set(source.files), decisions.mark_after_copy(source.mark, job.record, self.now)
        return ""

    def write(self):
        assert len(self.writable()) <= 1
        for site in self.writable():
            self.volumes[site].files.add(len(self.written))
            self.written.add(len(self.written))
        assert sum(len(volume.files | volume.saved) for volume in self.volumes.values()) >= len(self.written)

    def record(self):
        return max((node.record for node in self.nodes.values()), key=lambda record: record.order)

    def switch(self, site):
        record = self.record().moved_to(site, 0)
        for node in self.at(site):
            node.keep(record)
        return record

    def promote(self, site):
        """Simulate the promotion of a site, which first waits for the other site's lease to expire."""
        self.nodes["witness"].keep(record := self.switch(site))
        self.run(LEASE + 3)
        for node in self.at(site):
            node.confirmed = record.term
            node.keep(record.next_step(alone=True))

    def restart(self, name):
        self.nodes[name] = Node(self, name, self.nodes[name].record)
        self.controllers[name] = self.controller(name)

    def assert_nothing_is_lost(self):
        assert set().union(*(volume.files | volume.saved for volume in self.volumes.values())) == self.written


@pytest.fixture
def world(monkeypatch):
    simulation = Simulation(monkeypatch)
    simulation.run(10)
    return simulation


def test_switching_back_and_forth_sets_no_files_aside(world):
    for site in ("west", "east"):
        world.switch(site)
        world.run(10)
        assert world.writable() == [site]
        assert world.volumes[site].files == world.written
    assert not any(volume.saved for volume in world.volumes.values())


def test_a_site_that_returns_saves_exactly_the_files_that_the_other_one_lacks(world):
    world.cut = {"east"}
    world.promote("west")
    world.run(5)
    missing = world.written - world.volumes["west"].files
    world.cut = set()
    world.run(10)
    assert missing
    assert (world.writable(), world.volumes["east"].saved) == (["west"], missing)


def test_an_active_site_without_its_files_accepts_no_writes_and_is_not_copied(world):
    kept, world.written = set(world.volumes["west"].files), set()
    world.volumes["east"] = Volume()
    for node in world.at("east"):
        world.restart(node.name)
    world.run(20)
    assert (world.writable(), world.volumes["west"].files) == ([], kept)
    assert world.nodes["e1"].latest[1].needs_copy


def test_the_final_copy_of_an_earlier_switch_does_not_count():
    record = Record("west", term=7, moving=True)
    own, other = Mark("east", 0, "line", copied=1.0, final=5), Mark("east", 6, "line")
    assert not decisions.has_last_writes(own, other, record)
    assert decisions.has_last_writes(replace(own, final=7), other, record)


@pytest.mark.parametrize("seed", range(12))
def test_random_faults_lose_no_file(monkeypatch, seed):
    world = Simulation(monkeypatch, seed)
    world.run(10)
    rng = world.rng
    for _ in range(12):
        site, fault = rng.choice(list(OTHER_SITE)), rng.choice(["cut", "heal", "restart", "switch", "promote"])
        if fault in ("cut", "heal"):
            world.cut = {site} if fault == "cut" else set()
        elif fault == "restart":
            for node in rng.sample(world.at(site), rng.randint(1, 3)):
                world.restart(node.name)
        elif not world.record().alone:  # otherwise the command asks the operator to power the other site off
            getattr(world, fault)(site)
        world.run(rng.choice([0.5, 1, 2, 15]))
        world.assert_nothing_is_lost()
    world.cut = set()
    world.promote(world.record().active)
    world.run(15)
    world.assert_nothing_is_lost()
    assert world.writable() == [world.record().active]
    assert len({(volume.mark.site, volume.mark.term) for volume in world.volumes.values()}) == 1
