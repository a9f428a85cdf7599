"""Make this node's server accept writes or replicate from the other site.

Which of the two the server does depends on the record (record.py), which names the active site.
"""

import os
from dataclasses import replace

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import seconds_since_boot, write_permit
from cluster_node.sites import decisions, store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.decisions import States
from cluster_node.sites.delay import Delay
from cluster_node.sites.engines.choice import create_engine
from cluster_node.sites.follower import Follower
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import NodeState, most_advanced, shares_history

RESTORE_MARKER = "/var/lib/cluster/restore.json"  # written by `cluster restore`
SQL_SECONDS = 10


class Controller(BaseController):
    """Checks this node's server, and takes the next step. Every step is safe to repeat."""

    pair: Pair

    def __init__(self, pair: Pair, peers: Peers) -> None:
        super().__init__(pair, peers)
        self.engine = create_engine(pair)
        self.follower, self.delay = Follower(pair, self.engine), Delay()
        self.server: Server | None = None

    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""
        self.update_permit(record)
        try:
            own = self.act(self.get_connection(), record)
        except (pymysql.MySQLError, OSError, RefusedError) as error:
            own = self.handle_error(record, error)
        self.update_delay(own, record)
        self.update_permit(record)
        now = seconds_since_boot()
        state = own if self.is_confirmed(record) and not record.moving else self.with_delay(own, now)
        return replace(state, confirmed=self.is_confirmed(record))

    def get_connection(self) -> Server:
        """Return the connection to the server, and open it first if necessary."""
        self.server = self.server or Server(seconds=SQL_SECONDS)
        return self.server

    def handle_error(self, record: Record, error: Exception) -> NodeState:
        """Close the connection after an error, and return the state of a server that does not respond."""
        server, self.server = self.server, None
        if server and server.connection.open:
            server.connection.close()
        is_down = isinstance(
            getattr(error, "original_exception", None), FileNotFoundError | ConnectionRefusedError
        )
        if is_down:  # the other site might be promoted before this server is back
            store.forget_confirmation(self.pair.name)
        # Unless the server is known to be down, it could still be writable. So report the term -1 instead of the
        # record's term. That tells the other nodes that this node has not acted on the record yet, so they wait.
        return NodeState(
            self.pair.node, self.pair.site, record.term if is_down else -1, problem=str(error.args[-1])
        )

    def act(self, server: Server, record: Record) -> NodeState:
        """Take the next step, and return the state of the server afterwards."""
        own = self.engine.observe(server, record.term)
        if own.member:
            self.engine.prepare(server, own)
        refusal = self.refusal(own, record)
        if own.writable and refusal:
            self.engine.close(server)
            print(f"this node has stopped accepting writes: {refusal}", flush=True)
            own = self.engine.observe(server, record.term)
        states = self.states_with(own)
        if os.path.exists(store.COPY_NOTE):
            return replace(own, problem="a new copy of its data is unfinished", needs_copy=True)
        is_active = record.active == own.site
        if is_active and own.member and not record.moving:
            self.confirm(own, states, record)
        # Replicate from the other site in two cases: this site is passive and no switch is running, or this site
        # is becoming active and still needs the other site's last writes.
        if is_active == record.moving:
            self.follower.follow(server, own, states, record)
            self.finish_switch(own, states, record)
            return replace(own, problem=self.follower.problem, needs_copy=self.follower.needs_copy)
        self.follower.stop(server, own)
        if refusal or own.receiver:
            return replace(own, problem=refusal)
        return self.accept_writes(server, own, states, record)

    def refusal(self, own: NodeState, record: Record) -> str:
        """Return why this node must not accept writes, or "" if writes are allowed."""
        if record.active == own.site and not record.moving and os.path.exists(self.engine.fence):
            return "the database is fenced"
        return self.refusal_for_record(record) or ("" if own.member else "it is not a member of its group")

    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node is the leader, which acts on behalf of its site."""
        return decisions.is_leader(own, states)

    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site lacks data that it once had. If so, only an operator can allow writes here."""
        if own.history is None and os.path.exists(RESTORE_MARKER):
            return False  # an operator has restored data from before the second site was added
        return decisions.has_lost_data(own, decisions.states_at_site(states, self.pair.other_site), record)

    def finish_switch(self, own: NodeState, states: States, record: Record) -> None:
        """Complete the switch to this site as soon as this node has the other site's last write."""
        others = decisions.states_at_site(states, self.pair.other_site)
        if record.moving and own.may_write and decisions.has_last_writes(own, others, states, record):
            store.keep_newer(self.pair.name, record.next_step(alone=record.alone))

    def accept_writes(self, server: Server, own: NodeState, states: States, record: Record) -> NodeState:
        """Make the server writable. The site's leader does so first, and the other members do so afterwards."""
        if not self.is_confirmed(record):
            if self.has_lost_data(own, states, record):
                return replace(own, problem="it has lost data", needs_copy=True)
            return replace(own, problem=self.unconfirmed_message())
        if not own.may_write:
            return own
        members = [state for state in decisions.states_at_site(states, own.site) if state.node in own.members]
        site_is_writable = any(state.writable and state.term == record.term for state in members)
        if not (site_is_writable and own.owns_history) and decisions.may_act_alone(own, states, record):
            latest = most_advanced(members) or own
            self.engine.write_history(server, own, None if site_is_writable else latest.position)
            site_is_writable = True
        if site_is_writable and not own.writable:
            self.engine.open_for_writes(server)
            print("this node accepts writes", flush=True)
            return self.engine.observe(server, record.term)
        if own.writable:
            self.announce_lease(own, states, record)
        elif unreachable := [node for node in own.members if node not in states]:
            return replace(own, problem=f"it is waiting for cluster-sites.service on {', '.join(unreachable)}")
        return own

    def update_delay(self, own: NodeState, record: Record) -> None:
        """Measure the replication lag, by comparing this node's position with those reported by the other site."""
        expiry = self.lease_expiry(record)
        if self.is_confirmed(record) and not record.moving and (expiry is None or seconds_since_boot() < expiry):
            self.delay.reset(seconds_since_boot())
        elif own.member:
            replies = [
                reply for reply in self.peers.fresh().values() if reply.state and reply.state.site != own.site
            ]
            latest = most_advanced(reply.state for reply in replies if reply.state and reply.state.owns_history)
            if latest and shares_history(own, latest):
                self.delay.record_report(
                    next(reply.observed for reply in replies if reply.state is latest), latest.position
                )
            elif latest and not shares_history(latest, own):
                self.delay.reset(None)
            self.delay.record_position(own.position)

    def with_delay(self, own: NodeState, now: float) -> NodeState:
        """Return the state with the fields `delay`, `backlog` and `silence` filled in."""
        backlog = self.delay.backlog(own.position) if own.member else None
        return replace(own, delay=self.delay.seconds(now), backlog=backlog, silence=self.delay.silence(now))

    def update_permit(self, record: Record) -> None:
        """Write the permit: a file that tells the health check how long this node is allowed to serve clients.

        The health check enforces that limit even if this program hangs.
        """
        accepts_writes = record.active == self.pair.site and not record.moving
        expiry = self.lease_expiry(record) if accepts_writes else 0.0
        if accepts_writes and self.is_confirmed(record):
            write_permit(expiry, None if expiry is None else expiry + self.pair.max_lag)
        else:
            complete_at = self.delay.complete_at
            write_permit(expiry, 0.0 if complete_at is None else complete_at + self.pair.max_lag)
