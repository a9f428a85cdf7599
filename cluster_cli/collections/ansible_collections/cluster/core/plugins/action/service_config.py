"""Reload or restart a service on one node at a time. The busiest nodes are changed last."""

from __future__ import annotations

import fcntl
import re
import sys
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.catch_up import follow_progress, progress_text
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import NodeMessages
from ansible_collections.cluster.core.plugins.plugin_utils.progress import show_note

DISRUPTIVE_ACTIONS = ("reload", "restart")  # actions that can affect clients


class ActionModule(ActionBase):  # type: ignore[misc]
    """Check all nodes first, then change running services on one node at a time.

    The checks run in parallel, so a run without changes needs only one connection per node. The nodes coordinate
    through files in the temporary directory of this Ansible run.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        state = self._call(task_vars, look=True)
        is_disruptive = (
            not state.get("failed") and state.get("action") in DISRUPTIVE_ACTIONS and not self._task.check_mode
        )
        messages = NodeMessages(f"{self._task.args['service']}-{safe_play_name(task_vars or {})}", task_vars or {})
        messages.publish("state", str(state["usage"]) if is_disruptive else "")
        if state.get("action") == "none" and not state.get("failed") and self._task.args.get("done_before"):
            return {**state, "changed": True, "action": self._task.args["done_before"]}
        if state.get("failed") or state.get("action") == "none" or self._task.check_mode:
            state["changed"] = not state.get("failed") and state.get("action") != "none"
            return state
        if not is_disruptive:
            return self._start(messages, task_vars)
        if state["usage"]:
            messages.wait_for_less_used_nodes(state["usage"])
        return self._change_in_turn(messages, task_vars)

    def _call(
        self, task_vars: dict[str, Any] | None, *, look: bool = False, put_back: bool = False
    ) -> dict[str, Any]:
        """Run the module on the node."""
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.service_config",
            module_args={**self._task.args, "look": look, "put_back": put_back},
            task_vars=task_vars,
        )
        return result

    def _start(self, messages: NodeMessages, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Make a change that affects no clients. With `start_last`, first wait for the other nodes to succeed."""
        if self._task.args.get("start_last"):
            messages.wait_for_less_used_nodes(sys.maxsize)
            if failed := messages.senders("failed"):
                return self._unchanged_result(failed[0])
        return self._change(messages.node, task_vars)

    def _change(self, node: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Apply the change. With the option `catch_up`, then wait until the service has caught up."""
        result, args = self._call(task_vars), self._task.args
        if not args.get("catch_up") or result.get("failed") or result.get("unreachable"):
            return result
        if stalled := follow_progress(node, lambda: self._read_progress(task_vars), int(args["timeout"])):
            reason = f"{args['service']} has made no progress for {args['timeout']} s: {stalled}"
            hint = f"Next: read its log, with: cluster logs -n {node} -s {args['service']}"
            return {**result, "failed": True, "msg": f"{reason}. {hint}"}
        return result

    def _read_progress(self, task_vars: dict[str, Any] | None) -> str:
        """Run the command `catch_up` on the node. Return the progress that it prints, or its error."""
        result = self._execute_module(
            module_name="ansible.legacy.command",
            module_args={"cmd": self._task.args["catch_up"]},
            task_vars=task_vars,
        )
        return progress_text(result)

    def _unchanged_result(self, failed_node: str) -> dict[str, Any]:
        """Return the result of a node that is not changed, because the change failed on another node."""
        reason = f"because the change failed on {failed_node}"
        return {"failed": True, "msg": f"{self._task.args['service']} was not changed on this node, {reason}"}

    def _change_in_turn(self, messages: NodeMessages, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Wait until no other node is being changed, then apply the change to this node.

        If the change failed on another node, do not apply it here. With the option `canary`, the remaining nodes
        are changed in parallel after the first node has succeeded.
        """
        with messages.lock.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if failed := messages.senders("failed"):
                self._call(task_vars, put_back=True)
                return self._unchanged_result(failed[0])
            if self._task.args.get("canary") and messages.senders("succeeded"):
                fcntl.flock(lock, fcntl.LOCK_UN)
            outcome = "failed"  # even if the connection is lost, which raises an exception
            try:
                result = self._change(messages.node, task_vars)
                outcome = "failed" if result.get("failed") or result.get("unreachable") else "succeeded"
            finally:
                messages.publish(outcome)
            if result.get("note"):
                show_note(messages.node, result["note"])
            return result


def safe_play_name(task_vars: dict[str, Any]) -> str:
    """Return the name of the play, in a form that can be part of a file name.

    The nodes coordinate through message files, whose names include the play's name. As a result, nodes wait for
    each other only within one play. That is intended, because nodes of other plays run the same service for
    another purpose.

    All tasks of a play share the message files. Suppose that a play changes a service twice, and a node skips the
    second task. The other nodes then find that node's message from the first task, and do not wait for the node.
    """
    return re.sub(r"\W+", "-", str(task_vars.get("ansible_play_name", "")))
