"""Continuously poll all other nodes of a site pair for their state and their record of the active site."""

import http.client
import json
import threading
import urllib.parse
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from cluster_node.base.copy_source import tls_context
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.sites.record import Record
from cluster_node.sites.settings import BasePair
from cluster_node.sites.state import NodeState
from cluster_node.sites.store import keep_newer, read_record

REPLY_SECONDS = 2.0
FRESH_SECONDS = 5.0  # if a node's last state is older than this, the node counts as unreachable


@dataclass(frozen=True)
class Reply:
    """The last reply of a node.

    Attributes:
        asked: When the request was sent, according to this node's `seconds_since_boot`.
        observed: When the other node read its state, according to this node's `seconds_since_boot`.
        term: The term of the node's record.
        state: The node's state. It is None for a witness, and for a node that has just started.
    """

    asked: float
    observed: float
    term: int
    state: NodeState | None


class Peers:
    """Polls the other nodes, and keeps their last replies.

    Each node is polled in a separate thread, so an unreachable node does not delay the requests to the others.

    Args:
        pause: A function that waits until the next request is due.
    """

    def __init__(self, pair: BasePair, pause: Callable[[], None]) -> None:
        self.pair, self.pause = pair, pause
        self.answers: dict[str, Reply] = {}
        self.polled_once = {node: threading.Event() for node in pair.addresses if node != pair.node}

    def start(self) -> None:
        """Start polling, and wait until the first request to each node has succeeded or failed."""
        for node in self.polled_once:
            threading.Thread(target=self.poll_forever, args=(node,), daemon=True).start()
        for event in self.polled_once.values():
            event.wait()

    def poll_forever(self, node: str) -> None:
        """Poll a node in an endless loop. The connection stays open, and is reopened after an error."""
        common = self.pair.common
        connection = http.client.HTTPSConnection(
            self.pair.addresses[node], common["port"], timeout=REPLY_SECONDS, context=tls_context(common)
        )
        while True:
            try:
                self.answers[node] = self.ask(connection)
            except (OSError, ValueError, http.client.HTTPException):
                connection.close()
            self.polled_once[node].set()
            self.pause()

    def ask(self, connection: http.client.HTTPSConnection) -> Reply:
        """Send this node's record to a peer, and store the peer's record if it is newer."""
        sent_at, own_record = seconds_since_boot(), json.dumps(asdict(read_record(self.pair.name)))
        connection.request("GET", f"/{self.pair.name}?{urllib.parse.urlencode({'record': own_record})}")
        response = connection.getresponse()
        report: Mapping[str, Any] = json.loads(response.read())
        if response.status != http.HTTPStatus.OK:
            raise ValueError(report)
        record = Record(**report["record"])
        keep_newer(self.pair.name, record)
        state = NodeState.from_json(report["state"]) if report["state"] else None
        return Reply(sent_at, sent_at - report["age"], record.term, state)

    def fresh(self) -> dict[str, Reply]:
        """Return the replies that contain a recent state, by node name."""
        oldest, replies = seconds_since_boot() - FRESH_SECONDS, self.answers.copy()
        return {node: reply for node, reply in replies.items() if reply.state and reply.observed > oldest}

    def agreed(self, term: int) -> dict[str, float]:
        """For each peer whose record has this term, return when the last request that it answered was sent."""
        return {node: reply.asked for node, reply in self.answers.copy().items() if reply.term == term}
