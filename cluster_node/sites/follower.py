"""Replicate from the other site. One member of this site receives the changes, and passes them on."""

from collections.abc import Sequence

from cluster_node.base.copy_source import SourceError
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import clock
from cluster_node.mysql import positions
from cluster_node.sites.decisions import States, at_site, is_closed, is_older_report, may_act_alone, preferred
from cluster_node.sites.engines.engine import Engine
from cluster_node.sites.record import Record
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import NodeState, has_all_of, last_common, shares_history

SETTLE_SECONDS = 2.0  # a member that has left the group gets this time to notice it, and to stop its replication
CONNECT_SECONDS = 5.0  # a source that is not connected for this long is given up
RETRY_SECONDS = 5.0  # pause after replication failed
ASK_SECONDS = 5.0
PAUSED = "Replication paused on node"  # Galera refuses a change of a table while a backup of the node ends


class Follower:
    """Controls the replication on this node.

    Attributes:
        problem: Why this site does not follow; empty if this node knows no reason.
        needs_copy: Whether only a new copy of the data solves the problem.
    """

    def __init__(self, pair: Pair, engine: Engine) -> None:
        self.pair, self.engine, self.problem, self.needs_copy = pair, engine, "", False
        self.members: tuple[str, ...] = ()
        self.not_before = self.connected_at = 0.0
        self.last_source = ""
        self.failed_at: str | None = None

    def follow(self, server: Server, own: NodeState, states: States, record: Record) -> None:
        """Start, keep or end the replication on this node."""
        if set(self.members) - set(own.members):
            self.not_before = clock() + SETTLE_SECONDS
        self.members = own.members
        active = [each for each in at_site(states, self.pair.other_site) if each.member and each.owns_history]
        sources = preferred([each for each in active if shares_history(own, each) or is_older_report(each, own)])
        if own.position != self.failed_at:
            self.report(*self.obstacle(own, active, sources))
        if own.receiver:
            rivals = [name for name in own.members if name in states and states[name].is_receiving]
            if len(rivals) > 1 or not own.may_write or not self.works(own, sources):
                self.stop(server, own)
        elif clock() >= self.not_before and may_act_alone(own, states, record) and is_closed(own, states):
            self.start(server, own, [each for each in sources if has_all_of(each, own)])

    def obstacle(
        self, own: NodeState, active: Sequence[NodeState], sources: Sequence[NodeState]
    ) -> tuple[str, bool]:
        """Return why this site cannot follow, and whether it needs a copy of the data."""
        if not own.member or sources:
            return "", False
        if not active:
            return f"it does not reach a working node of {self.pair.other_site}", False
        if own.history is None:
            return "it has no copy of the data yet", True
        if any(last_common(own, each) for each in active):
            return f"it has writes that {self.pair.other_site} lacks", True
        return f"its data is unrelated to that of {self.pair.other_site}, for example after a restore", True

    def report(self, problem: str, needs_copy: bool, failed_at: str | None = None) -> None:
        """Record a problem. If `failed_at` is given, the problem is kept until this node gets past it."""
        self.problem, self.needs_copy, self.failed_at = problem, needs_copy, failed_at

    def works(self, own: NodeState, sources: Sequence[NodeState]) -> bool:
        """Return whether the replication on this node can go on."""
        assert own.receiver
        if own.receiver.receives:
            self.connected_at = clock()
            if not self.needs_copy:
                self.report("", False)
        usable = own.receiver.source in {each.node for each in sources}
        return usable and own.receiver.applies and clock() - self.connected_at < CONNECT_SECONDS

    def stop(self, server: Server, own: NodeState) -> None:
        """Take the next step to end the replication. Changes that have arrived are applied first, if possible."""
        if (receiver := own.receiver) is None:
            return
        self.connected_at = 0.0
        if own.may_write and receiver.applies:
            self.engine.stop_receiving(server)
            stopped = self.engine.receiver(server)
            if stopped and not positions.reaches(self.engine.position(server), stopped.received):
                return
        if receiver.error and own.may_write:
            if PAUSED in receiver.error:
                self.report("a change of a table waits for the end of a backup", False, own.position)
            else:
                self.report(f"replication failed: {receiver.error}", not receiver.applies, own.position)
            self.not_before = clock() + RETRY_SECONDS
        self.engine.remove_source(server)

    def start(self, server: Server, own: NodeState, sources: Sequence[NodeState]) -> None:
        """Replicate from a node that still has all changes after this node's position.

        MariaDB does not check that the source has all changes: it would silently skip the missing ones. The
        previous source is tried last. The others are tried in reverse order: the first node is often the writer.
        """
        answers = []
        for source in sorted(sources, key=lambda each: (each.node != self.last_source, each.node), reverse=True):
            try:
                answers.append(self.pair.copy_source(source.node).ask("/state", ASK_SECONDS, after=own.position))
            except SourceError as error:
                self.report(str(error), False, own.position)
                continue
            if answers[-1]["reaches_back"]:
                self.last_source, self.connected_at = source.node, clock()
                self.engine.start_receiving(server, source.node, own.position)
                print(f"replicates from {source.node}, after {own.position}", flush=True)
                return
        if sources:
            self.not_before = clock() + RETRY_SECONDS
        if answers:
            self.report(
                f"{self.pair.other_site} no longer has the changes after {own.position}", True, own.position
            )
