"""Replicate from the other site. One member of this site receives the changes and passes them on to the others."""

from collections.abc import Sequence

from cluster_node.base.copy_source import SourceError
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.mysql import positions
from cluster_node.sites.decisions import (
    States,
    is_group_read_only,
    is_outdated_report,
    may_act_alone,
    preferred_sources,
    states_at_site,
)
from cluster_node.sites.engines.engine import Engine
from cluster_node.sites.record import Record
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import NodeState, has_all_of, last_common_position, shares_history

SETTLE_SECONDS = 2.0  # time for a member to notice that it has left the group, and to stop its replication
CONNECT_SECONDS = 5.0  # replication is stopped if it has no connection to its source for this long
RETRY_SECONDS = 5.0  # the pause after replication has failed
REQUEST_SECONDS = 5.0
PAUSED_ERROR = "Replication paused on node"  # Galera's error for a schema change in the last phase of a backup


class Follower:
    """Controls the replication on this node.

    Attributes:
        problem: Why this site does not replicate. It is empty if this node knows no reason.
        needs_copy: True if the problem can only be solved with a new copy of the data.
    """

    def __init__(self, pair: Pair, engine: Engine) -> None:
        self.pair, self.engine, self.problem, self.needs_copy = pair, engine, "", False
        self.members: tuple[str, ...] = ()
        self.not_before = self.connected_at = 0.0
        self.last_source = ""
        self.failed_at: str | None = None

    def follow(self, server: Server, own: NodeState, states: States, record: Record) -> None:
        """Start, continue or stop the replication on this node."""
        if set(self.members) - set(own.members):
            self.not_before = seconds_since_boot() + SETTLE_SECONDS
        self.members = own.members
        active = [
            state for state in states_at_site(states, self.pair.other_site) if state.member and state.owns_history
        ]
        sources = preferred_sources(
            [state for state in active if shares_history(own, state) or is_outdated_report(state, own)]
        )
        if own.position != self.failed_at:
            self.report(*self.find_problem(own, active, sources))
        if own.receiver:
            receivers = [name for name in own.members if name in states and states[name].is_receiving]
            if len(receivers) > 1 or not own.may_write or not self.can_continue(own, sources):
                self.stop(server, own)
        elif (
            seconds_since_boot() >= self.not_before
            and may_act_alone(own, states, record)
            and is_group_read_only(own, states)
        ):
            self.start(server, own, [state for state in sources if has_all_of(state, own)])

    def find_problem(
        self, own: NodeState, active: Sequence[NodeState], sources: Sequence[NodeState]
    ) -> tuple[str, bool]:
        """Return why this site cannot replicate, and whether it needs a copy of the data."""
        if not own.member or sources:
            return "", False
        if not active:
            return f"it cannot reach a healthy node of {self.pair.other_site}", False
        if own.history is None:
            return "it has no copy of the data yet", True
        if any(last_common_position(own, state) for state in active):
            return f"it has writes that {self.pair.other_site} lacks", True
        return f"its data is unrelated to that of {self.pair.other_site}, for example after a restore", True

    def report(self, problem: str, needs_copy: bool, failed_at: str | None = None) -> None:
        """Record a problem. If `failed_at` is given, keep the problem while this node is at that position."""
        self.problem, self.needs_copy, self.failed_at = problem, needs_copy, failed_at

    def can_continue(self, own: NodeState, sources: Sequence[NodeState]) -> bool:
        """Return whether the replication on this node can continue."""
        assert own.receiver
        if own.receiver.receives:
            self.connected_at = seconds_since_boot()
            if not self.needs_copy:
                self.report("", False)
        usable = own.receiver.source in {source.node for source in sources}
        return usable and own.receiver.applies and seconds_since_boot() - self.connected_at < CONNECT_SECONDS

    def stop(self, server: Server, own: NodeState) -> None:
        """Take the next step to stop the replication. If possible, the received changes are applied first."""
        if (receiver := own.receiver) is None:
            return
        self.connected_at = 0.0
        if own.may_write and receiver.applies:
            self.engine.stop_receiving(server)
            stopped = self.engine.receiver(server)
            if stopped and not positions.reaches(self.engine.position(server), stopped.received):
                return
        if receiver.error and own.may_write:
            if PAUSED_ERROR in receiver.error:
                self.report("a schema change is waiting for a backup to finish", False, own.position)
            else:
                self.report(f"replication failed: {receiver.error}", not receiver.applies, own.position)
            self.not_before = seconds_since_boot() + RETRY_SECONDS
        self.engine.remove_source(server)

    def start(self, server: Server, own: NodeState, sources: Sequence[NodeState]) -> None:
        """Replicate from a node that still has all changes after this node's position.

        Each source is first asked whether it has those changes, because MariaDB would silently skip missing
        changes. The previous source is tried last. The other sources are tried in reverse order of their names,
        to spare the first node, which is often the one that accepts the writes.
        """
        replies = []
        for source in sorted(
            sources, key=lambda state: (state.node != self.last_source, state.node), reverse=True
        ):
            try:
                replies.append(
                    self.pair.copy_source(source.node).get_json("/state", REQUEST_SECONDS, after=own.position)
                )
            except SourceError as error:
                self.report(str(error), False, own.position)
                continue
            if replies[-1]["reaches_back"]:
                self.last_source, self.connected_at = source.node, seconds_since_boot()
                self.engine.start_receiving(server, source.node, own.position)
                print(f"replicating from {source.node}, starting after {own.position}", flush=True)
                return
        if sources:
            self.not_before = seconds_since_boot() + RETRY_SECONDS
        if replies:
            self.report(
                f"{self.pair.other_site} no longer has the changes after {own.position}", True, own.position
            )
