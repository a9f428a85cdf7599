"""The order in which nodes apply a change. A node waits until all nodes with less traffic have applied it."""

import threading
from collections.abc import Callable
from pathlib import Path

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils import node_messages as module
from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.node_messages import (
    NodeMessages,
)

NODES = ["lb1", "lb2", "lb3"]


@pytest.fixture
def messages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], NodeMessages]:
    monkeypatch.setattr(module.constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    return lambda node: NodeMessages("haproxy", {"inventory_hostname": node, "ansible_play_hosts": NODES})


def wait_in_thread(node: NodeMessages, usage: int = 1) -> threading.Thread:
    """Start and return a thread in which the node waits for less busy nodes."""
    thread = threading.Thread(target=node.wait_for_less_used_nodes, args=(usage,), daemon=True)
    thread.start()
    return thread


def test_the_node_in_use_changes_after_the_others(messages: Callable[[str], NodeMessages]) -> None:
    messages("lb1").publish("state")
    thread = wait_in_thread(messages("lb1"))
    messages("lb2").publish("state", "0")
    thread.join(0.3)
    assert thread.is_alive(), "lb3 has not reported its state yet"
    messages("lb3").publish("state", "0")
    messages("lb2").publish("succeeded")
    thread.join(0.3)
    assert thread.is_alive(), "lb3 has not changed yet"
    messages("lb3").publish("succeeded")
    thread.join(5)
    assert not thread.is_alive()


def test_a_failed_node_is_not_waited_for(messages: Callable[[str], NodeMessages]) -> None:
    messages("lb1").publish("state", '{"usage": 1}')
    messages("lb2").publish("failed")
    assert messages("lb1").states(["lb1", "lb2", "not-in-this-play"], 5) == {"lb1": {"usage": 1}}


def test_the_node_with_most_traffic_changes_last(
    messages: Callable[[str], NodeMessages],
) -> None:
    for node, usage in zip(NODES, ("2", "1", "1"), strict=True):
        messages(node).publish("state", usage)
    writer, reader = wait_in_thread(messages("lb1"), 2), wait_in_thread(messages("lb2"), 1)
    reader.join(5)
    assert not reader.is_alive()
    for node in ("lb2", "lb3"):
        writer.join(0.2)
        assert writer.is_alive(), f"{node} has not changed yet"
        messages(node).publish("succeeded")
    writer.join(5)
    assert not writer.is_alive()


def test_nodes_that_do_not_change_are_ignored(messages: Callable[[str], NodeMessages]) -> None:
    for node in NODES:
        messages(node).publish("state")
    thread = wait_in_thread(messages("lb1"))
    thread.join(5)
    assert not thread.is_alive()


def test_a_failure_ends_the_wait(messages: Callable[[str], NodeMessages]) -> None:
    for node in NODES:
        messages(node).publish("state", "1" if node == "lb1" else "0")
    messages("lb2").publish("failed")
    thread = wait_in_thread(messages("lb1"))
    thread.join(5)
    assert not thread.is_alive()
    assert messages("lb1").senders("failed") == ["lb2"]


def test_the_wait_for_an_unresponsive_node_times_out(
    messages: Callable[[str], NodeMessages], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "ANSWER_SECONDS", 0.2)
    messages("lb1").publish("state")
    thread = wait_in_thread(messages("lb1"))
    thread.join(5)
    assert not thread.is_alive()
