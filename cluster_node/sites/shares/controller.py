"""Bring this node's brick in line with the record. One node per site, the leader, also takes care of the files."""

import time
from dataclasses import replace

from cluster_node.base.majority import majority_of
from cluster_node.base.site_permit import clock
from cluster_node.sites import store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.decisions import States, at_site
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import decisions
from cluster_node.sites.shares.brick import Brick
from cluster_node.sites.shares.decisions import is_closed, is_written_by, mark_of
from cluster_node.sites.shares.jobs import Job
from cluster_node.sites.shares.worker import Worker
from cluster_node.sites.state import NodeState, Receiver

LOST = "it has lost its files"
RETRY_SECONDS = 5.0  # a source is kept for at least this long, even if it fails
Step = tuple[Job | None, str]  # the job of the leader, and the problem of the site


class ShareController(BaseController):
    """Checks the brick of this node, and takes the next step. Every step can be repeated."""

    def __init__(self, pair: SharePair, peers: Peers) -> None:
        super().__init__(pair, peers)
        self.brick, self.worker = Brick(pair), Worker(pair)
        self.source, self.source_since = "", 0.0

    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""
        try:
            own = self.act(record)
        except OSError as error:
            # The brick may still be writable. Report term -1, so that no node counts it as closed.
            self.worker.want(None)
            own = NodeState(self.pair.node, self.pair.site, -1, problem=str(error))
        return replace(own, confirmed=self.is_confirmed(record))

    def act(self, record: Record) -> NodeState:
        """Open or close the brick, and choose the job of this node."""
        if refusal := self.refusal_by(record):
            self.brick.set_open(False)  # first of all, since reading a failing disk can raise an error
        own = self.observe(record)
        if not own.member:  # the other site may be promoted before this brick is back
            store.forget_confirmation(self.pair.name)
        elif record.active == own.site and not record.moving:
            self.confirm(own, self.states_with(own), record)
        is_marked = is_written_by(mark_of(self.states_with(own), own.site), record)
        own = self.with_gate(own, record, not refusal and self.is_confirmed(record) and is_marked)
        states = self.states_with(own)
        job, problem = self.next_step(own, states, record)
        self.worker.want(job if self.is_leader(own, states) else None)
        if store.take_copy_request(self.pair.name):
            self.worker.hurry()
        if own.writable and is_marked:
            self.announce_lease(own, states, record)
        return self.with_progress(own, problem)

    def observe(self, record: Record) -> NodeState:
        """Return the state of the brick. `may_write` says whether it belongs to a majority of its site."""
        pair, is_up = self.pair, self.brick.is_up()
        own = NodeState(pair.node, pair.site, record.term, is_up, mark=self.brick.mark(), saved=self.brick.saved())
        members = [each for each in at_site(self.states_with(own), own.site) if each.member]
        return replace(own, may_write=is_up and len(members) >= majority_of(len(pair.nodes_at(own.site))))

    def with_gate(self, own: NodeState, record: Record, is_open: bool) -> NodeState:
        """Open or close the brick, and return its new state."""
        if not self.brick.set_open(is_open, self.end_of_lease(record)):
            return replace(own, term=-1, member=False, may_write=False)
        return replace(own, writable=own.member and (is_open or not self.brick.is_guarded()))

    def next_step(self, own: NodeState, states: States, record: Record) -> Step:
        """Return what this site must do now."""
        if not own.may_write:
            return None, "most of its copies are down" if own.member else "the copy on this node is down"
        if record.active != own.site:
            return (None, "") if record.moving else self.follow(states, record)
        if record.moving:
            return self.take_over(states, record)
        if refusal := self.refusal_by(record):
            return None, refusal
        if not self.is_confirmed(record):
            return None, LOST if self.has_lost_data(own, states, record) else self.unconfirmed()
        return None if is_written_by(mark_of(states, own.site), record) else Job(record), ""

    def follow(self, states: States, record: Record) -> Step:
        """Return the job that copies the files of the active site."""
        other = self.pair.other_site
        if not is_closed(self.pair.nodes_at(self.pair.site), states, record):
            return None, "it is not read-only yet"
        if not (source := self.choose_source(states)):
            return None, f"it does not reach a working node of {other}"
        if not is_written_by(mark_of(states, other), record):
            return None, f"{other} has not begun to take writes"
        return Job(record, source), ""

    def take_over(self, states: States, record: Record) -> Step:
        """Return the job that copies the last files of the other site. Finish the move once they are here."""
        pair = self.pair
        own, other = mark_of(states, pair.site), mark_of(states, pair.other_site)
        if not is_closed(pair.nodes_at(pair.other_site), states, record):
            return None, f"it waits until {pair.other_site} is read-only"
        if decisions.has_last_writes(own, other, record):
            store.keep_newer(pair.name, record.next_step(alone=record.alone))
            return None, ""
        if other is None or not decisions.may_copy(own, other, pair.other_site, record):
            return None, f"it has not followed {pair.other_site}"
        source = self.choose_source(states)
        return (Job(record, source), "") if source else (None, f"it does not reach a node of {pair.other_site}")

    def choose_source(self, states: States) -> str:
        """Return a working node of the other site; empty if there is none. Try another one after a failure."""
        nodes = [node for node in self.pair.nodes_at(self.pair.other_site) if node in states]
        nodes = [node for node in nodes if states[node].may_write]
        last = self.worker.last
        has_failed = last and last.error and last.job.source == self.source
        if self.source not in nodes or (has_failed and clock() - self.source_since > RETRY_SECONDS):
            later = nodes[nodes.index(self.source) + 1 :] if self.source in nodes else []
            self.source, self.source_since = next(iter([*later, *nodes]), ""), clock()
        return self.source

    def with_progress(self, own: NodeState, problem: str) -> NodeState:
        """Return the state with the age of this site's copy, and the result of this node's last job."""
        job, last = self.worker.wanted, self.worker.last
        error = self.worker.error(job) if job else ""
        is_copy = own.mark is not None and own.mark.site != own.site
        return replace(
            own,
            receiver=Receiver(job.source, not error, not error, error=error) if job and job.source else None,
            delay=round(max(0.0, time.time() - own.mark.copied), 1) if own.mark and is_copy else None,
            copy_seconds=round(last.seconds, 1) if last and last.job.source and not last.error else None,
            problem=problem or error,
            needs_copy=problem == LOST,
        )

    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node is the first one of its site that belongs to a majority."""
        able = (node for node in self.pair.nodes_at(own.site) if node in states and states[node].may_write)
        return own.node == next(able, None)

    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site has no mark, although it has had one. Its machines were probably replaced."""
        is_new = (record.term, record.step) == (0, 0) and mark_of(states, self.pair.other_site) is None
        return mark_of(states, own.site) is None and not is_new
