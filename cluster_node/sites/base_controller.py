"""What the controllers of databases and shares have in common: the rules on when a site may take writes."""

from abc import ABC, abstractmethod
from dataclasses import replace

from cluster_node.base.site_permit import clock
from cluster_node.sites import decisions, store
from cluster_node.sites.decisions import States
from cluster_node.sites.peers import FRESH_SECONDS, Peers
from cluster_node.sites.record import Record, lease_terms
from cluster_node.sites.settings import BasePair
from cluster_node.sites.state import NodeState


class BaseController(ABC):
    """Keeps the lease of this node, and its confirmation that its site is the active one."""

    def __init__(self, pair: BasePair, peers: Peers) -> None:
        self.pair, self.peers = pair, peers

    @abstractmethod
    def check(self, record: Record) -> NodeState:
        """Act on a record, and return the state of this node afterwards."""

    @abstractmethod
    def is_leader(self, own: NodeState, states: States) -> bool:
        """Return whether this node acts for its site."""

    @abstractmethod
    def has_lost_data(self, own: NodeState, states: States, record: Record) -> bool:
        """Return whether this site lacks data that it once had. Only an operator may then let it take writes."""

    def states_with(self, own: NodeState) -> States:
        """Return the states of this node and of all nodes that answer."""
        others = {node: answer.state for node, answer in self.peers.fresh().items() if answer.state}
        return {**others, own.node: own}

    def refusal_by(self, record: Record) -> str:
        """Return why the record or the lease forbids writes at this site; empty if they allow them."""
        if record.moving:
            return f"the writes are moving to {record.active}"
        if record.active != self.pair.site:
            return f"{record.active} is the active site"
        if (end := self.end_of_lease(record)) is not None and clock() >= end:
            return f"it reaches neither the witness nor {self.pair.other_site}"
        return ""

    def unconfirmed(self) -> str:
        """Return why a site without a confirmation takes no writes."""
        return f"it has restarted, and {self.pair.other_site} may have been promoted meanwhile"

    def agreement(self, record: Record) -> float:
        """Return when the witness or the other site last agreed with the record."""
        others = self.pair.nodes_at(self.pair.other_site)
        return decisions.last_agreement(self.peers.agreed(record.term), others, self.pair.nodes_at(""))

    def end_of_lease(self, record: Record) -> float | None:
        """Return until when the active site may take writes; None if there is no limit."""
        return self.agreement(record) + self.pair.lease if self.pair.lease and not record.alone else None

    def is_confirmed(self, record: Record) -> bool:
        """Return whether this node knows that its site is the active one."""
        return record.active == self.pair.site and store.is_confirmed(self.pair.name, record.term)

    def confirm(self, own: NodeState, states: States, record: Record) -> None:
        """Record this site as active if the witness or the other site agrees, or a member has confirmed it."""
        if self.is_confirmed(record):
            return
        members = (
            each for each in decisions.at_site(states, own.site) if each.member and each.term == record.term
        )
        is_agreed = clock() - self.agreement(record) < FRESH_SECONDS and not self.has_lost_data(
            own, states, record
        )
        if is_agreed or any(each.confirmed or each.writable for each in members):
            store.confirm(self.pair.name, record.term)

    def announce_lease(self, own: NodeState, states: States, record: Record) -> None:
        """Once the other site follows, record that this site takes writes only with a lease."""
        lease = lease_terms(next(iter(self.pair.nodes_at("")), None), self.pair.lease)
        is_followed = any(each.follows for each in decisions.at_site(states, self.pair.other_site))
        if is_followed and (record.alone or record.lease != lease) and self.is_leader(own, states):
            store.keep_newer(self.pair.name, replace(record.next_step(alone=False), lease=lease))
