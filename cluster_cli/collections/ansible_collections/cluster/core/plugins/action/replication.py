"""Decide which node is the primary, and set up replication on the others."""

from __future__ import annotations

import json
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import (
    ANSWER_SECONDS,
    NodeMessages,
    wait_until,
)
from ansible_collections.cluster.core.plugins.plugin_utils.progress import show_note, show_old_data
from ansible_collections.cluster.core.plugins.plugin_utils.replication_successor import Successor, choose_successor

from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.replication_plan import (
    ATTACH,
    COPY,
    REFUSE,
    STAY,
    Plan,
    make_plan,
)

CATCH_UP_SECONDS = 5  # time limit for the new primary to apply the last writes; writes are blocked meanwhile
PROMOTION_SECONDS = 600  # time limit for the new primary to report whether it accepts writes
START_SECONDS = 1800  # includes crash recovery


class StepFailedError(Exception):
    """A step did not report success on this node. The argument is the result of the module."""

    @property
    def certainly_failed(self) -> bool:
        """Return whether the step is known to have failed, because the program on the node gave a reason.

        If the program gave no reason, the step might have succeeded: the connection could have broken before the
        reply arrived.
        """
        return bool(self.args[0].get("refused"))


class ActionModule(ActionBase):  # type: ignore[misc]
    """Every node reports its state, computes the same plan, and does what the plan assigns to it.

    The nodes work in parallel.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars = task_vars or {}
        self.members: list[str] = self._task.args["members"]
        self.messages = self._messages_for("replication")
        self.changes: list[str] = []
        try:
            if "delay" in self._task.args:
                return self._set_delay()
            return self._move_primary() if "replace_primary" in self._task.args else self._set_up()
        except StepFailedError as failure:
            self.messages.publish("failed", str(failure.args[0].get("msg", "")))
            result: dict[str, Any] = failure.args[0]
            return result
        except Exception as error:  # the connection was lost; the other nodes must not wait for this one
            self.messages.publish("failed", str(error) or repr(error))
            raise

    def _messages_for(self, topic: str) -> NodeMessages:
        """Return the channel through which the nodes exchange messages during this task.

        The channel's name includes the task ID, because a play can apply the role twice.
        """
        return NodeMessages(f"{topic}-{self._task.args['name']}-{self._task._uuid}", self.task_vars)

    def _set_up(self) -> dict[str, Any]:
        """Report the state of this node, compute the plan, and do what the plan assigns to this node."""
        own_state = self._start_and_read_state()
        states = self._exchange_states(own_state)
        decision = make_plan(states, self.members)
        if decision.refused:
            return {"failed": True, "msg": decision.refused}
        node = self.messages.node
        part = decision.actions.get(node)
        if part and part.kind == REFUSE:
            self.messages.publish("failed", part.reason)
            return {"failed": True, "msg": f"{node} was not changed: {part.reason}"}
        if self._task.check_mode:
            enables_writes = decision.enables_writes or states[node].foreign
            would_change = (
                enables_writes if node == decision.primary else bool(part and part.kind in (ATTACH, COPY))
            )
            return {
                "changed": would_change,
                "primary": decision.primary,
                "delays": own_state.get("stale_delay", False),
            }
        if node == decision.primary:
            self._act_as_primary(decision, states)
        else:
            self._send_copies(decision)
            self._act_as_replica(decision)
        must_set_delay = bool(own_state.get("stale_delay") or (part and part.kind in (ATTACH, COPY)))
        return {
            "changed": bool(self.changes),
            "primary": decision.primary,
            "done": self.changes,
            "delays": must_set_delay,
        }

    def _set_delay(self) -> dict[str, Any]:
        """Set the replication delay of this node. The role does this after all accounts have been replicated."""
        stale = self._run_step("look").get("stale_delay", False)
        if stale and not self._task.check_mode:
            self._apply_change("set the replication delay", "delay")
        return {"changed": stale, "done": self.changes}

    def _move_primary(self) -> dict[str, Any]:
        """Switch over to another node if the current primary needs a restart."""
        self.messages = self._messages_for("replace-primary")
        needs_restart = bool(self._task.args["replace_primary"])
        self.messages.publish("restart-answer", "yes" if needs_restart else "")
        in_play = {name for name in self.members if name in self.messages.nodes}
        wait_until(lambda: in_play <= set(self.messages.senders("restart-answer")), ANSWER_SECONDS)
        replies = {
            name: self.messages.text("restart-answer", name) for name in self.messages.senders("restart-answer")
        }
        nodes_to_restart = [name for name, reply in replies.items() if reply]
        if not nodes_to_restart or self._task.check_mode:
            return {"changed": False}
        states = self._exchange_states(self._run_step("look"))
        switchover = choose_successor(states, self.members)
        if not switchover.new:
            old = nodes_to_restart[0]
            msg = (
                f"{old} needs a restart, but no other node can become the primary: {switchover.why}. "
                f"{old} still runs with its old settings. Next: cluster status; when another node can take over: "
                "cluster up --only database"
            )
            return {"failed": needs_restart, "msg": msg if needs_restart else "", "changed": False}
        if switchover.old not in nodes_to_restart:  # the node to restart is a replica now, and needs no switchover
            return {"changed": False}
        self._switch_over(switchover)
        return {"changed": True, "primary": switchover.new, "done": self.changes}

    def _switch_over(self, switchover: Successor) -> None:
        """Carry out this node's part of the switchover."""
        node = self.messages.node
        if node == switchover.old:
            self.messages.publish("stopped-writes", self._run_step("close")["position"])
        if node == switchover.new:
            self._promote(switchover.old)
        elif self._wait_for("takes-writes", switchover.new, PROMOTION_SECONDS):
            self._apply_change(f"follows {switchover.new}", "follow", switchover.new)
        elif node == switchover.old:
            self._abort_switchover(switchover.new)
        else:
            raise StepFailedError(
                {"failed": True, "msg": f"the switchover to {switchover.new} failed; see its error"}
            )

    def _promote(self, old: str) -> None:
        """Wait until the old primary has stopped accepting writes, then promote this node.

        If the promotion is known to have failed, tell the old primary to accept writes again.
        """
        try:
            if not self._wait_for("stopped-writes", old, ANSWER_SECONDS):
                raise StepFailedError({"failed": True, "refused": True, "msg": f"{old} did not stop writes"})
            last_write = self.messages.text("stopped-writes", old)
            self._apply_change("became the primary", "promote", last_write, str(CATCH_UP_SECONDS))
        except StepFailedError as failure:
            if failure.certainly_failed:
                self.messages.publish("not-promoted")
            raise
        self.messages.publish("takes-writes")

    def _abort_switchover(self, new: str) -> None:
        """Make the old primary writable again if the promotion certainly failed. Always raises StepFailedError."""
        old = self.messages.node
        if new in self.messages.senders("not-promoted"):
            self._run_step("open")
            msg = f"{new} could not become the primary; see its error. {old} accepts writes again"
            raise StepFailedError({"failed": True, "msg": msg})
        msg = (
            f"it is unknown whether {new} accepts writes: it did not respond after the promotion. {old} stays "
            "read-only, so that only one node accepts writes. Next: cluster up --only database; if the machine of "
            f"{new} is lost: cluster failover"
        )
        raise StepFailedError({"failed": True, "msg": msg})

    def _wait_for(self, message: str, node: str, seconds: float) -> bool:
        """Wait until a node publishes a message or fails. Return whether it published the message."""
        self.messages.wait_for(message, {node}, seconds)
        return node in self.messages.senders(message)

    def _start_and_read_state(self) -> dict[str, Any]:
        """Start this node's server if it is stopped, which affects no other node. Return this node's state."""
        state = self._run_step("look")
        if state["running"] or state["blank"] or self._task.check_mode:
            return state
        self._run_step("start")
        self.changes.append("started its server")
        return self._run_step("look")

    def _exchange_states(self, state: dict[str, Any]) -> dict[str, NodeState]:
        """Publish the state of this node, and return the states of all nodes."""
        self.messages.publish("state", json.dumps(state))
        rows = self.messages.states(self.members, START_SECONDS)
        fields = set(NodeState.__dataclass_fields__)
        return {name: NodeState(**{key: row[key] for key in row if key in fields}) for name, row in rows.items()}

    def _act_as_primary(self, decision: Plan, states: dict[str, NodeState]) -> None:
        """Do the work of the primary: accept writes, and send a full copy of the data to replicas that need one.

        If necessary, the primary first creates an empty database, or fetches missing writes from another node.
        """
        state = states[self.messages.node]
        # If all other nodes still need a copy, no replica can acknowledge a write yet.
        no_replica = all(part.kind == COPY for part in decision.actions.values())
        if state.strangers:
            self._apply_change("disconnected replicas that are not in the topology", "cut")
        if decision.is_new:
            self._apply_change("created an empty database", "make")
        elif state.foreign:
            self._apply_change("took over its existing data", "adopt")
        if decision.enables_writes and not no_replica:
            self._resume_writes(decision, states)
        else:
            self._run_step("account")
        self.messages.publish("primary-ready")
        self._send_copies(decision)
        if no_replica or not (state.waits_for_replicas or decision.enables_writes):
            self._accept_writes_after_replica(decision)

    def _accept_writes_after_replica(self, decision: Plan) -> None:
        """Wait until a replica can acknowledge writes, then start to accept writes.

        Without such a replica, each write would wait forever.
        """
        others = set(decision.actions)
        if not any(part.kind == STAY for part in decision.actions.values()):
            wait_until(
                lambda: bool(self.messages.senders("joined")) or others <= set(self.messages.senders("failed")),
                self._timeout,
            )
            if others and not self.messages.senders("joined"):
                reasons = "; ".join(f"{name}: {self._failure_reason(name)}" for name in sorted(others))
                msg = f"no replica follows {self.messages.node}, so no write would be acknowledged. {reasons}"
                raise StepFailedError({"failed": True, "msg": msg})
        if others:
            self._apply_change("accepts writes", "promote")

    def _failure_reason(self, node: str) -> str:
        """Return why a node does not follow the primary: either its error message or a timeout message."""
        if node in self.messages.senders("failed"):
            return str(self.messages.text("failed", node))
        return f"it was not ready after {self._timeout} s"

    def _resume_writes(self, decision: Plan, states: dict[str, NodeState]) -> None:
        """Accept writes again, after fetching any writes that another node has and this node lacks."""
        if decision.fetch_from:
            target_position = states[decision.fetch_from].latest_position
            self._apply_change(f"fetched missing writes from {decision.fetch_from}", "follow", decision.fetch_from)
            self._apply_change("accepts writes", "promote", target_position)
            self._run_step("account")
        else:
            self._run_step("account")  # before waiting for replicas, because they may need the account to connect
            self._apply_change("accepts writes", "promote")

    def _send_copies(self, decision: Plan) -> None:
        """Send a copy of this node's data to each receiver that the plan assigns to this node, one at a time.

        A receiver that fails reports its own error. This node then continues with the next receiver.
        """
        receivers = [
            name
            for name, part in decision.actions.items()
            if part.kind == COPY and part.node == self.messages.node
        ]
        # Wait for "primary-ready" first. Receivers ask for a copy only after that message, so the timeout
        # ANSWER_SECONDS below must not start earlier.
        if receivers:
            self._wait_for("primary-ready", decision.primary, self._timeout)
        for name in receivers:
            if name in self.messages.nodes and self._wait_for("needs-copy", name, ANSWER_SECONDS):
                self.messages.publish(f"sends-copy-to-{name}")
                try:
                    self._apply_change(f"sent a copy of its data to {name}", "give", name)
                except StepFailedError as failure:
                    show_note(self.messages.node, f"did not copy its data to {name}: {failure.args[0].get('msg')}")

    def _act_as_replica(self, decision: Plan) -> None:
        """Do the work of a replica: get a full copy of the data if needed, then replicate from the primary."""
        part = decision.actions[self.messages.node]
        if part.kind not in (ATTACH, COPY):
            return
        if not self._wait_for("primary-ready", decision.primary, self._timeout):
            msg = (
                f"{decision.primary} did not become ready, so this node does not follow it yet. "
                f"See the error of {decision.primary}"
            )
            raise StepFailedError({"failed": True, "msg": msg})
        if part.kind == ATTACH:
            self._apply_change(f"follows {decision.primary}", "follow", decision.primary)
        else:
            self._receive_copy(part.node, decision.primary)
        self.messages.publish("joined")

    def _receive_copy(self, donor: str, primary: str) -> None:
        """Wait until the donor is ready for this node, then receive a copy of the donor's data."""
        self.messages.publish("needs-copy")
        if not self._wait_for(f"sends-copy-to-{self.messages.node}", donor, self._timeout):
            msg = f"{donor} did not send a copy, because it failed or is not part of this run"
            raise StepFailedError({"failed": True, "msg": msg})
        reply = self._run_step("receive", donor, primary)
        old_data_note = f"; its old data is in {reply['aside']}" if reply.get("aside") else ""
        if old_data_note:
            show_old_data(self.messages.node, reply["aside"])
        self.changes.append(
            f"copied {reply['bytes'] >> 20} MB from {donor} in {reply['seconds']} s{old_data_note}"
        )

    @property
    def _timeout(self) -> int:
        return int(self._task.args.get("timeout", 86400))

    def _apply_change(self, description: str, *step: str) -> None:
        """Run a step that changes the node, and add its description to the task's result."""
        self._run_step(*step)
        self.changes.append(description)

    def _run_step(self, *step: str) -> dict[str, Any]:
        """Run a step on the node and return its result. Raises StepFailedError."""
        result: dict[str, Any] = self._execute_module(
            module_name="cluster.core.replication",
            module_args={**self._task.args, "step": list(step)},
            task_vars=self.task_vars,
        )
        if "answer" not in result:
            raise StepFailedError(result)
        reply: dict[str, Any] = result["answer"]
        return reply
