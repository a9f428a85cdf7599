"""Coordinate the nodes of a play while a service changes. Messages are files in the run's temporary directory."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Collection
from pathlib import Path
from typing import Any

from ansible import constants

ANSWER_SECONDS = 60  # time limit for a reply; it is needed because a node that failed between tasks never replies
CHANGE_SECONDS = 600


class NodeMessages:
    """Messages between the nodes of a play about the change of one service."""

    def __init__(self, service: str, task_vars: dict[str, Any]) -> None:
        self.service = service
        self.node = str(task_vars.get("inventory_hostname"))
        self.nodes = [str(name) for name in task_vars.get("ansible_play_hosts") or ()]
        self.folder = Path(constants.DEFAULT_LOCAL_TMP)
        self.lock = self.folder / f"messages-{service}.lock"

    def publish(self, message: str, text: str = "") -> None:
        """Tell the other nodes about an event. `message` names the event, and `text` holds its data, if any."""
        path = self.folder / f"messages-{self.service}.{message}.{self.node}"
        temp_path = self.folder / f".{path.name}"
        temp_path.write_text(text)
        temp_path.rename(path)  # atomic, so that readers never see a partial text

    def senders(self, message: str) -> list[str]:
        """Return the nodes that published this message."""
        prefix = f"messages-{self.service}.{message}."
        return sorted(path.name.removeprefix(prefix) for path in self.folder.glob(f"{prefix}*"))

    def text(self, message: str, node: str) -> str:
        """Return the text that a node published with this message."""
        return (self.folder / f"messages-{self.service}.{message}.{node}").read_text()

    def wait_for(self, message: str, nodes: Collection[str], timeout: float) -> None:
        """Wait until these nodes have published a message, or have failed."""
        wait_until(lambda: set(nodes) <= {*self.senders(message), *self.senders("failed")}, timeout)

    def states(self, members: Collection[str], timeout: float, message: str = "state") -> dict[str, Any]:
        """Return the states that nodes published as JSON. First wait for all `members` in this play."""
        self.wait_for(message, set(members) & set(self.nodes), timeout)
        return {node: json.loads(self.text(message, node)) for node in self.senders(message)}

    def wait_for_less_used_nodes(self, own_usage: int) -> None:
        """Wait until all nodes with fewer clients have applied the change, or until one of them fails.

        Each node publishes its usage as the message `state`: its client load as a number, or an empty string if it
        has nothing to apply. This method only determines the order of the nodes. To keep two nodes from changing
        at the same time, the caller must lock the file `self.lock`.
        """
        wait_until(lambda: set(self.nodes) <= set(self.senders("state")), ANSWER_SECONDS)
        usage = {node: self.text("state", node) for node in self.senders("state")}
        first = {node for node, text in usage.items() if text and int(text) < own_usage}
        wait_until(lambda: bool(self.senders("failed")) or first <= set(self.senders("succeeded")), CHANGE_SECONDS)


def wait_until(condition: Callable[[], bool], timeout: float) -> None:
    """Wait until the condition is true or the time is up. The checks are frequent at first, and then slow down."""
    start = time.monotonic()
    while not condition() and (elapsed := time.monotonic() - start) < timeout:
        time.sleep(min(0.01 + elapsed / 50, 0.1))
