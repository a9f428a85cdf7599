"""Bring the server of this node in line with the record: take writes, or follow the other site."""

import os
from dataclasses import replace

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import clock, write_permit
from cluster_node.sites import decisions, store
from cluster_node.sites.base_controller import BaseController
from cluster_node.sites.decisions import States
from cluster_node.sites.delay import Delay
from cluster_node.sites.engines.choice import engine_of
from cluster_node.sites.follower import Follower
from cluster_node.sites.peers import Peers
from cluster_node.sites.record import Record
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import NodeState, furthest, shares_history

RESTORE_NOTE = "/var/lib/cluster/restore.json"  # written by `cluster restore`
SQL_SECONDS = 10


class Controller(BaseController):
    """Checks the server of this node, and takes the next step. Every step can be repeated."""

    pair: Pair

    def __init__(self, pair: Pair, peers: Peers) -> None:
        super().__init__(pair, peers)
        self.engine = engine_of(pair)
        self.follower, self.delay = Follower(pair, self.engine), Delay()
        self.server: Server | None = None

    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""
        self.permit(record)
        try:
            own = self.act(self.connected(), record)
        except (pymysql.MySQLError, OSError, RefusedError) as error:
            own = self.failed(record, error)
        self.measure(own, record)
        self.permit(record)
        now = clock()
        figures = own if self.is_confirmed(record) and not record.moving else self.with_delay(own, now)
        return replace(figures, confirmed=self.is_confirmed(record))

    def connected(self) -> Server:
        """Return the connection to the server."""
        self.server = self.server or Server(seconds=SQL_SECONDS)
        return self.server

    def failed(self, record: Record, error: Exception) -> NodeState:
        """Close the connection after an error, and return the state of a server that does not answer."""
        server, self.server = self.server, None
        if server and server.connection.open:
            server.connection.close()
        is_down = isinstance(
            getattr(error, "original_exception", None), FileNotFoundError | ConnectionRefusedError
        )
        if is_down:  # the other site may be promoted before this server is back
            store.forget_confirmation(self.pair.name)
        # A running server could still be writable. Report an earlier term for it, so that the other nodes wait.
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
            print(f"takes no writes: {refusal}", flush=True)
            own = self.engine.observe(server, record.term)
        states = self.states_with(own)
        if os.path.exists(store.COPY_NOTE):
            return replace(own, problem="a new copy of its data is unfinished", needs_copy=True)
        is_active = record.active == own.site
        if is_active and own.member and not record.moving:
            self.confirm(own, states, record)
        if is_active == record.moving:  # this site is the one that needs the writes of the other
            self.follower.follow(server, own, states, record)
            self.finish_move(own, states, record)
            return replace(own, problem=self.follower.problem, needs_copy=self.follower.needs_copy)
        self.follower.stop(server, own)
        if refusal or own.receiver:
            return replace(own, problem=refusal)
        return self.take_writes(server, own, states, record)

    def refusal(self, own: NodeState, record: Record) -> str:
        """Return why this node must not take writes; empty if writes are allowed."""
        if record.active == own.site and not record.moving and os.path.exists(self.engine.fence):
            return "the database is fenced"
        return self.refusal_by(record) or ("" if own.member else "it is not in its group")

    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node acts for its site."""
        return decisions.is_leader(own, states)

    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site lacks data that it once had. Only an operator may then let it take writes."""
        if own.history is None and os.path.exists(RESTORE_NOTE):
            return False  # an operator has restored data from before the second site was added
        return decisions.has_lost_data(own, decisions.at_site(states, self.pair.other_site), record)

    def finish_move(self, own: NodeState, states: States, record: Record) -> None:
        """Finish moving the writes to this site as soon as this node has the other site's last write."""
        others = decisions.at_site(states, self.pair.other_site)
        if record.moving and own.may_write and decisions.has_last_writes(own, others, states, record):
            store.keep_newer(self.pair.name, record.next_step(alone=record.alone))

    def take_writes(self, server: Server, own: NodeState, states: States, record: Record) -> NodeState:
        """Make the server writable. The site's leader does so first, and the other members do so afterwards."""
        if not self.is_confirmed(record):
            if self.has_lost_data(own, states, record):
                return replace(own, problem="it has lost data", needs_copy=True)
            return replace(own, problem=self.unconfirmed())
        if not own.may_write:
            return own
        members = [each for each in decisions.at_site(states, own.site) if each.node in own.members]
        is_open = any(each.writable and each.term == record.term for each in members)
        if not (is_open and own.owns_history) and decisions.may_act_alone(own, states, record):
            latest = furthest(members) or own
            self.engine.write_history(server, own, None if is_open else latest.position)
            is_open = True
        if is_open and not own.writable:
            self.engine.open_for_writes(server)
            print("takes writes", flush=True)
            return self.engine.observe(server, record.term)
        if own.writable:
            self.announce_lease(own, states, record)
        elif silent := [node for node in own.members if node not in states]:
            return replace(own, problem=f"it waits for cluster-sites.service on {', '.join(silent)}")
        return own

    def measure(self, own: NodeState, record: Record) -> None:
        """Compare the position of this node with those that the other site has reported."""
        end = self.end_of_lease(record)
        if self.is_confirmed(record) and not record.moving and (end is None or clock() < end):
            self.delay.reset(clock())
        elif own.member:
            answers = [each for each in self.peers.fresh().values() if each.state and each.state.site != own.site]
            latest = furthest(each.state for each in answers if each.state and each.state.owns_history)
            if latest and shares_history(own, latest):
                self.delay.reported(
                    next(each.observed for each in answers if each.state is latest), latest.position
                )
            elif latest and not shares_history(latest, own):
                self.delay.reset(None)
            self.delay.reached(own.position)

    def with_delay(self, own: NodeState, now: float) -> NodeState:
        """Return the state with the figures about the delay."""
        backlog = self.delay.backlog(own.position) if own.member else None
        return replace(own, delay=self.delay.seconds(now), backlog=backlog, silence=self.delay.silence(now))

    def permit(self, record: Record) -> None:
        """Tell the health check how long this node may serve clients. The limit holds if this program hangs."""
        takes_writes = record.active == self.pair.site and not record.moving
        end = self.end_of_lease(record) if takes_writes else 0.0
        if takes_writes and self.is_confirmed(record):
            write_permit(end, None if end is None else end + self.pair.max_lag)
        else:
            complete_at = self.delay.complete_at
            write_permit(end, 0.0 if complete_at is None else complete_at + self.pair.max_lag)
