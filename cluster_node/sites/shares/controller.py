"""Make this node's brick writable or read-only, according to the record that names the active site.

One node per site, the leader, also copies the other site's files or writes the mark. The mark is an attribute of
the share that records which site wrote the files (cluster_node/glusterfs/marks.py).
"""

import time
from dataclasses import replace

from cluster_node.base.majority import majority_of
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.sites import store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.decisions import States, states_at_site
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import decisions
from cluster_node.sites.shares.brick import Brick
from cluster_node.sites.shares.decisions import is_site_read_only, is_written_by, site_mark
from cluster_node.sites.shares.jobs import Job
from cluster_node.sites.shares.worker import Worker
from cluster_node.sites.state import NodeState, Receiver

FILES_LOST = "it has lost its files"
RETRY_SECONDS = 5.0  # the node from which files are copied is used for at least this long, even if it fails
Step = tuple[Job | None, str]  # the leader's job, and the site's problem


class ShareController(BaseController):
    """Checks this node's brick, and takes the next step. Every step is safe to repeat."""

    def __init__(self, pair: SharePair, peers: Peers) -> None:
        super().__init__(pair, peers)
        self.brick, self.worker = Brick(pair), Worker(pair)
        self.source, self.source_since = "", 0.0

    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""
        try:
            own = self.act(record)
        except OSError as error:
            # The brick may still be writable. Report term -1, so that no node counts it as read-only.
            self.worker.want(None)
            own = NodeState(self.pair.node, self.pair.site, -1, problem=str(error))
        return replace(own, confirmed=self.is_confirmed(record))

    def act(self, record: Record) -> NodeState:
        """Make the brick writable or read-only, and choose this node's job."""
        if refusal := self.refusal_for_record(record):
            self.brick.set_open(False)  # do this first, because reading from a failing disk can raise an error
        own = self.observe(record)
        # While this brick is down, the other site might be promoted. So this node must later confirm again that
        # its site is the active site.
        if not own.member:
            store.forget_confirmation(self.pair.name)
        elif record.active == own.site and not record.moving:
            self.confirm(own, self.states_with(own), record)
        is_marked = is_written_by(site_mark(self.states_with(own), own.site), record)
        own = self.set_writable(own, record, not refusal and self.is_confirmed(record) and is_marked)
        states = self.states_with(own)
        job, problem = self.next_step(own, states, record)
        self.worker.want(job if self.is_leader(own, states) else None)
        if store.take_copy_request(self.pair.name):
            self.worker.hurry()
        if own.writable and is_marked:
            self.announce_lease(own, states, record)
        return self.with_progress(own, problem)

    def observe(self, record: Record) -> NodeState:
        """Return the brick's state. `may_write` is true if this brick and most of its site's bricks are up."""
        pair, is_up = self.pair, self.brick.is_up()
        own = NodeState(pair.node, pair.site, record.term, is_up, mark=self.brick.mark(), saved=self.brick.saved())
        members = [state for state in states_at_site(self.states_with(own), own.site) if state.member]
        return replace(own, may_write=is_up and len(members) >= majority_of(len(pair.nodes_at(own.site))))

    def set_writable(self, own: NodeState, record: Record, is_open: bool) -> NodeState:
        """Make the brick writable or read-only, and return its new state."""
        if not self.brick.set_open(is_open, self.lease_expiry(record)):
            return replace(own, term=-1, member=False, may_write=False)
        return replace(own, writable=own.member and (is_open or not self.brick.is_guarded()))

    def next_step(self, own: NodeState, states: States, record: Record) -> Step:
        """Return what this site must do now."""
        if not own.may_write:
            return None, "most of its bricks are down" if own.member else "the brick on this node is down"
        if record.active != own.site:
            return (None, "") if record.moving else self.follow(states, record)
        if record.moving:
            return self.take_over(states, record)
        if refusal := self.refusal_for_record(record):
            return None, refusal
        if not self.is_confirmed(record):
            return None, FILES_LOST if self.has_lost_data(own, states, record) else self.unconfirmed_message()
        return None if is_written_by(site_mark(states, own.site), record) else Job(record), ""

    def follow(self, states: States, record: Record) -> Step:
        """Return the job that copies the files of the active site."""
        other_site = self.pair.other_site
        if not is_site_read_only(self.pair.nodes_at(self.pair.site), states, record):
            return None, "it is not read-only yet"
        if not (source := self.choose_source(states)):
            return None, f"it cannot reach a healthy node of {other_site}"
        if not is_written_by(site_mark(states, other_site), record):
            return None, f"{other_site} has not started to accept writes"
        return Job(record, source), ""

    def take_over(self, states: States, record: Record) -> Step:
        """Return the job for the final copy from the other site. When that copy is done, finish the switch."""
        pair = self.pair
        own_mark, other_mark = site_mark(states, pair.site), site_mark(states, pair.other_site)
        if not is_site_read_only(pair.nodes_at(pair.other_site), states, record):
            return None, f"it is waiting for {pair.other_site} to become read-only"
        if decisions.has_last_writes(own_mark, other_mark, record):
            store.keep_newer(pair.name, record.next_step(alone=record.alone))
            return None, ""
        if other_mark is None or not decisions.may_copy(own_mark, other_mark, pair.other_site, record):
            return None, f"it has not been replicating from {pair.other_site}"
        source = self.choose_source(states)
        return (Job(record, source), "") if source else (None, f"it cannot reach a node of {pair.other_site}")

    def choose_source(self, states: States) -> str:
        """Return a healthy node of the other site, or "" if there is none. After a failure, try the next node."""
        nodes = [node for node in self.pair.nodes_at(self.pair.other_site) if node in states]
        nodes = [node for node in nodes if states[node].may_write]
        last = self.worker.last
        has_failed = last and last.error and last.job.source == self.source
        if self.source not in nodes or (has_failed and seconds_since_boot() - self.source_since > RETRY_SECONDS):
            later = nodes[nodes.index(self.source) + 1 :] if self.source in nodes else []
            self.source, self.source_since = next(iter([*later, *nodes]), ""), seconds_since_boot()
        return self.source

    def with_progress(self, own: NodeState, problem: str) -> NodeState:
        """Return the state after adding the age of this site's copy and the result of this node's last job."""
        job, last = self.worker.wanted, self.worker.last
        error = self.worker.error(job) if job else ""
        is_copy = own.mark is not None and own.mark.site != own.site
        return replace(
            own,
            receiver=Receiver(job.source, not error, not error, error=error) if job and job.source else None,
            delay=round(max(0.0, time.time() - own.mark.copied), 1) if own.mark and is_copy else None,
            copy_seconds=round(last.seconds, 1) if last and last.job.source and not last.error else None,
            problem=problem or error,
            needs_copy=problem == FILES_LOST,
        )

    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node is the first node of its site that has `may_write` set."""
        eligible = (node for node in self.pair.nodes_at(own.site) if node in states and states[node].may_write)
        return own.node == next(eligible, None)

    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site has lost its mark. If so, its machines were probably replaced."""
        is_new = (record.term, record.step) == (0, 0) and site_mark(states, self.pair.other_site) is None
        return site_mark(states, own.site) is None and not is_new
