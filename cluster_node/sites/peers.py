"""Ask all other nodes of a pair for their record and their state, again and again."""

import http.client
import json
import threading
import urllib.parse
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from cluster_node.base.copy_source import tls_context
from cluster_node.base.site_permit import clock
from cluster_node.sites.record import Record
from cluster_node.sites.settings import BasePair
from cluster_node.sites.state import NodeState
from cluster_node.sites.store import keep_newer, read_record

ANSWER_SECONDS = 2.0
FRESH_SECONDS = 5.0  # a node whose state is older counts as silent


@dataclass(frozen=True)
class Answer:
    """The last answer of a node.

    Attributes:
        asked: When the request was sent, by `clock`.
        observed: When the node read its state, by the `clock` of this node.
        term: The term of the node's record.
        state: None for a witness, and for a node that has just started.
    """

    asked: float
    observed: float
    term: int
    state: NodeState | None


class Peers:
    """The last answers of the other nodes. Each node is asked by its own thread, so a silent one delays no other.

    Args:
        pause: A function that waits until the next request is due.
    """

    def __init__(self, pair: BasePair, pause: Callable[[], None]) -> None:
        self.pair, self.pause = pair, pause
        self.answers: dict[str, Answer] = {}
        self.asked_once = {node: threading.Event() for node in pair.addresses if node != pair.node}

    def start(self) -> None:
        """Begin to ask, and wait until each node has answered or failed once."""
        for node in self.asked_once:
            threading.Thread(target=self.keep_asking, args=(node,), daemon=True).start()
        for event in self.asked_once.values():
            event.wait()

    def keep_asking(self, node: str) -> None:
        """Ask a node in an endless loop. The connection stays open, and is opened again after an error."""
        common = self.pair.common
        connection = http.client.HTTPSConnection(
            self.pair.addresses[node], common["port"], timeout=ANSWER_SECONDS, context=tls_context(common)
        )
        while True:
            try:
                self.answers[node] = self.ask(connection)
            except (OSError, ValueError, http.client.HTTPException):
                connection.close()
            self.asked_once[node].set()
            self.pause()

    def ask(self, connection: http.client.HTTPSConnection) -> Answer:
        """Send this node's record to a peer, and store the peer's record if it is newer."""
        asked, own = clock(), json.dumps(asdict(read_record(self.pair.name)))
        connection.request("GET", f"/{self.pair.name}?{urllib.parse.urlencode({'record': own})}")
        response = connection.getresponse()
        report: Mapping[str, Any] = json.loads(response.read())
        if response.status != http.HTTPStatus.OK:
            raise ValueError(report)
        record = Record(**report["record"])
        keep_newer(self.pair.name, record)
        state = NodeState.from_json(report["state"]) if report["state"] else None
        return Answer(asked, asked - report["age"], record.term, state)

    def fresh(self) -> dict[str, Answer]:
        """Return the answers with a recent state, by node."""
        oldest, answers = clock() - FRESH_SECONDS, self.answers.copy()
        return {node: answer for node, answer in answers.items() if answer.state and answer.observed > oldest}

    def agreed(self, term: int) -> dict[str, float]:
        """Return the time of the last answered request for each node whose record has this term."""
        return {node: answer.asked for node, answer in self.answers.copy().items() if answer.term == term}
