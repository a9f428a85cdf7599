"""Decide when a site is allowed to accept writes. The database and share controllers both use these rules.

The record (record.py) names the active site. The other site and the witness (an additional node without data)
regularly show that they agree with the record. The lease is the time for which the active site can keep accepting
writes after the last such agreement.
"""

from abc import ABC, abstractmethod
from dataclasses import replace

from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.sites import decisions, store
from cluster_node.sites.decisions import States
from cluster_node.sites.peers import FRESH_SECONDS, Peers
from cluster_node.sites.record import Record, lease_terms
from cluster_node.sites.settings import BasePair
from cluster_node.sites.state import NodeState


class BaseController(ABC):
    """Tracks this node's lease, and whether this node has confirmed that its site is the active site."""

    def __init__(self, pair: BasePair, peers: Peers) -> None:
        self.pair, self.peers = pair, peers

    @abstractmethod
    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""

    @abstractmethod
    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node is the leader, which acts on behalf of its site."""

    @abstractmethod
    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site lacks data that it once had. If so, only an operator can allow writes here."""

    def states_with(self, own: NodeState) -> States:
        """Return the states of this node and of all nodes that respond."""
        others = {node: reply.state for node, reply in self.peers.fresh().items() if reply.state}
        return {**others, own.node: own}

    def refusal_for_record(self, record: Record) -> str:
        """Return why the record or the lease forbids writes at this site, or "" if writes are allowed."""
        if record.moving:
            return f"writes are being switched to {record.active}"
        if record.active != self.pair.site:
            return f"{record.active} is the active site"
        if (expiry := self.lease_expiry(record)) is not None and seconds_since_boot() >= expiry:
            return f"it can reach neither the witness nor {self.pair.other_site}"
        return ""

    def unconfirmed_message(self) -> str:
        """Return the message for a site that refuses writes because it is not confirmed as the active site."""
        return f"it has restarted, and {self.pair.other_site} may have been promoted meanwhile"

    def last_agreement_time(self, record: Record) -> float:
        """Return when the witness or the other site last agreed with the record."""
        others = self.pair.nodes_at(self.pair.other_site)
        return decisions.last_agreement(self.peers.agreed(record.term), others, self.pair.nodes_at(""))

    def lease_expiry(self, record: Record) -> float | None:
        """Return the time at which the active site must stop accepting writes, or None if there is no limit."""
        return self.last_agreement_time(record) + self.pair.lease if self.pair.lease and not record.alone else None

    def is_confirmed(self, record: Record) -> bool:
        """Return whether this node knows that its site is the active site."""
        return record.active == self.pair.site and store.is_confirmed(self.pair.name, record.term)

    def confirm(self, own: NodeState, states: States, record: Record) -> None:
        """Store the confirmation that this site is the active site, if there is evidence for that.

        Each of these counts as evidence:
        - The witness or the other site has recently agreed with the record, and this site has lost no data.
        - A member of this site is already confirmed or writable.
        """
        if self.is_confirmed(record):
            return
        members = (
            state
            for state in decisions.states_at_site(states, own.site)
            if state.member and state.term == record.term
        )
        is_agreed = seconds_since_boot() - self.last_agreement_time(
            record
        ) < FRESH_SECONDS and not self.has_lost_data(own, states, record)
        if is_agreed or any(state.confirmed or state.writable for state in members):
            store.confirm(self.pair.name, record.term)

    def announce_lease(self, own: NodeState, states: States, record: Record) -> None:
        """If the other site replicates from this site, record that this site needs a lease to accept writes."""
        lease = lease_terms(next(iter(self.pair.nodes_at("")), None), self.pair.lease)
        is_followed = any(state.follows for state in decisions.states_at_site(states, self.pair.other_site))
        if is_followed and (record.alone or record.lease != lease) and self.is_leader(own, states):
            store.keep_newer(self.pair.name, replace(record.next_step(alone=False), lease=lease))
