"""Make a change that affects access to a node, test the access with a new connection, and confirm the change."""

from __future__ import annotations

import fcntl
import time
from typing import Any, ClassVar

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import NodeMessages

GRACE_SECONDS = 20  # a node counts as lost if it still does not respond this long after the rollback


class GuardedChange(ActionBase):  # type: ignore[misc]
    """Base class for changes that could make a node unreachable from the control machine.

    One node is changed and tested before the other nodes.

    The module that makes the change must have four steps. `look` returns the needed action: "none", "load" or
    "remove". `load` applies the change, and returns `token` and `caller` (the SSH connection that was used).
    `confirm` keeps the change. `remove` removes the configuration.

    After `load`, the node rolls the change back unless `confirm` arrives over a new connection in time.
    """

    MODULE: ClassVar[str]  # name of the Ansible module, such as "firewall"
    NOUN: ClassVar[str] = ""  # what is changed, for messages; by default, the name of the module
    NEW_STATE: ClassVar[str]  # phrase for the new state in messages
    HINT: ClassVar[str]  # what to check after a rollback

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        state = self._call(task_vars, step="look")
        if state.get("failed") or state.get("action") == "none" or self._task.check_mode:
            return {**state, "changed": not state.get("failed") and state.get("action") != "none"}
        if state["action"] == "remove":
            return {**state, **self._call(task_vars, step="remove")}
        return {**state, **self._change_in_turn(task_vars)}

    def _call(self, task_vars: dict[str, Any] | None, **args: Any) -> dict[str, Any]:
        """Run the module on the node."""
        result: dict[str, Any] = self._execute_module(
            module_name=f"cluster.core.{self.MODULE}",
            module_args={**self._task.args, **args},
            task_vars=task_vars,
        )
        return result

    def _change_in_turn(self, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Change this node. The first node to get the lock goes alone; if it succeeds, the rest go in parallel."""
        messages = self._messages(task_vars)
        with messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if failed := messages.senders("failed"):
                reason = f"because the change failed on {failed[0]}"
                return {
                    "failed": True,
                    "msg": f"the {self.NOUN or self.MODULE} was not changed on this node, {reason}",
                }
            if messages.senders("succeeded"):
                fcntl.flock(lock, fcntl.LOCK_UN)
            outcome = "failed"  # even if the connection is lost, which raises an exception
            try:
                result = self._load_and_confirm(task_vars)
                outcome = self._outcome(result)
            finally:
                messages.publish(outcome)
            return result

    def _messages(self, task_vars: dict[str, Any] | None) -> NodeMessages:
        """Return the messages through which the nodes take turns."""
        return NodeMessages(self.MODULE, task_vars or {})

    def _outcome(self, result: dict[str, Any]) -> str:
        """Return the message for the other nodes. "failed" stops them, and "succeeded" lets them all go."""
        return "failed" if result.get("failed") else "succeeded"

    def _load_and_confirm(self, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Load the change, and confirm it over a new connection."""
        loaded = self._call(task_vars, step="load")
        if loaded.get("failed"):
            return loaded
        rollback = int(self._task.args["rollback"])
        deadline = time.monotonic() + rollback
        confirmation = {"step": "confirm", "token": loaded["token"], "caller": loaded["caller"]}
        while True:
            began = time.monotonic()
            try:
                # `caller` is empty if the module did not run over SSH. The node is then the control machine
                # itself, and cannot become unreachable.
                connected = not loaded["caller"] or self.reconnect(task_vars)
                connected = connected and time.monotonic() < deadline
                result = self._call(task_vars, **confirmation)
                break
            except AnsibleConnectionFailure as error:
                # An attempt from before the rollback proves nothing: TCP waits ever longer between its tries.
                if began > deadline and time.monotonic() > deadline + GRACE_SECONDS:
                    return {
                        "failed": True,
                        "msg": self.unreachable_message(loaded["caller"], rollback, str(error)),
                    }
        if not result.get("rolled_back"):
            return result
        return {
            **result,
            "msg": self.late_message(rollback) if connected else self.blocked_message(loaded["caller"], rollback),
        }

    def reconnect(self, task_vars: dict[str, Any] | None) -> bool:  # noqa: ARG002
        """Make the next command use a new connection. Return whether a new connection has already succeeded.

        Raises AnsibleConnectionFailure if the node cannot be reached.
        """
        self._connection.reset()
        return False

    def late_message(self, rollback: int) -> str:
        """Return the message for a rollback in which a new connection worked, but the confirmation came late."""
        return (
            f"this control machine can connect with {self.NEW_STATE}, but the confirmation took more than "
            f"{rollback} s, so the node restored the previous state. Increase `rollback` in the topology."
        )

    def blocked_message(self, caller: str, rollback: int) -> str:
        """Return the message for a rollback in which no new connection worked."""
        return (
            f"{self.NEW_STATE} blocked this control machine ({describe_connection(caller)}), so the node "
            f"restored the previous state after {rollback} s. The other nodes were not changed. {self.HINT}"
        )

    def unreachable_message(self, caller: str, rollback: int, reason: str) -> str:
        """Return the message for a node that cannot be reached even after the rollback."""
        return (
            f"the node is unreachable ({describe_connection(caller)}): {reason.strip().rstrip('.')}. "
            f"It should have rolled back {self.NEW_STATE} after {rollback} s. Check whether it is running."
        )


def describe_connection(caller: str) -> str:
    """Describe the addresses and ports of the connection, as seen from the node."""
    source, _, destination, port = (caller.split() + [""] * 4)[:4]
    return f"from {source} to {destination} port {port}" if caller else "not over SSH"
