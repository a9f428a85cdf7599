"""Set up and change Kubernetes. Each step is a task, so all nodes finish one before any begins the next."""

from __future__ import annotations

import fcntl
import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from functools import cached_property, partial
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_messages import NodeMessages
from ansible_collections.cluster.core.plugins.plugin_utils.progress import report_progress, show_note

from cluster_cli.base import kubernetes_keys
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import program_script
from cluster_cli.control.kubernetes import plan, sources
from cluster_cli.control.kubernetes.objects import apply_objects

JOIN_LIFE = timedelta(hours=1)  # of the certificate with which kubelet asks for its own


class ActionModule(ActionBase):  # type: ignore[misc]
    """See the documentation in modules/kubernetes.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.task_vars, self.args, self.dry = task_vars or {}, self._task.args, bool(self._task.check_mode)
        self.messages, self.settings = NodeMessages("kubernetes", self.task_vars), self.args["settings"]
        self.node, self.control_plane = self.settings["node"], self.settings["control_plane"]
        self.tell = partial(report_progress, self.messages.node)
        self.actions: list[str] = []
        try:
            result = getattr(self, f"_{self.args['step']}")() or {}
        except ClusterError as error:
            self.messages.publish("failed")
            text = "; ".join(filter(None, (error.what, error.why, error.hint)))
            return {"failed": True, "changed": bool(self.actions), "msg": text}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)
        shown = {"actions": self.actions, "diff": {"prepared": "\n".join(self.actions)}}
        return {"changed": bool(self.actions), **(shown if self.actions else {}), **result}

    @cached_property
    def states(self) -> plan.States:
        """What the nodes of the run had at its beginning."""
        return {node: json.loads(self.messages.text("state", node)) for node in self.messages.senders("state")}

    @property
    def is_formed(self) -> bool:
        """Whether a cluster runs that nodes can join."""
        return not self.messages.senders("no cluster")

    @property
    def version(self) -> str:
        """The version that this node has after the run."""
        return plan.version_of(self.node, self.states, self.settings)

    def _look(self) -> None:
        for stale in self.messages.folder.glob(f"messages-kubernetes.*.{self.messages.node}"):
            stale.unlink()  # of an earlier play
        state = self._step("look", authority=kubernetes_keys.certificate_of(self.args["authority"]))
        self.messages.publish("state", json.dumps(state))

    def _programs(self) -> dict[str, Any]:
        """Install the programs that the node lacks, and return the image of pods' sandboxes."""
        given, state = self._sources(self.version), self.states[self.node]
        wanted: list[sources.Payload] = []
        if not all(f"v{self.version}/{name}" in state["programs"] for name in sources.PROGRAMS):
            wanted += sources.programs(given["programs"], self.version, state["processor"], given["checksums"])
        if given["helm"] and self.node in self.control_plane:
            wanted.append(sources.helm(given["helm"], given["checksums"]))
        for payload in wanted:
            if state["programs"].get(payload.name) != payload.checksum:
                self._send("install", payload)
        if self.version != self.settings["version"] and not self.settings["upgrade"]:
            command = f"cluster upgrade --kubernetes {self.settings['version']}"
            show_note(self.messages.node, f"Kubernetes stays at {self.version} until: {command}")
        return self._step("prepare", is_new=not (state["joined"] and state["version"]))

    def _images(self) -> None:
        """Import archives. During an upgrade, a node gets the new add-ons before its own turn."""
        present, wanted = self.states[self.node]["archives"], dict[str, sources.Payload]()
        for version in {self.version, self.settings["version"]}:
            given = self._sources(version)
            wanted |= {row.checksum: row for row in sources.archives(given["archives"], version, given["kinds"])}
        for checksum, payload in wanted.items():
            if checksum not in present:
                self._send("import", payload)
        # Until a node is upgraded, its servers may still need the images of their version.
        if not (wanted.keys() >= {*present} or self.dry or self.settings["upgrade"]):
            self._step("release", kept=list(wanted))

    def _start(self) -> None:
        self._step("network")
        if self.states[self.node]["joined"]:
            self._step("start", **self._credential())

    def _form(self) -> None:
        """On one node: create the cluster, or make room in it for the nodes that will join."""
        if self.node != plan.acting_node(self.states, self.control_plane):
            return
        beginning = plan.beginning(self.states, self.control_plane, self.settings["start"])
        voting = [self.node]
        if beginning == "runs":
            empty = [node for node, state in self.states.items() if not state["joined"]]
            voting = self._step("prune", empty=empty)["voting"]
        elif beginning == "create":
            self.actions.append("create the cluster")
            self.tell("creating the cluster")
        if beginning == "wait" or (beginning == "create" and self.dry):
            self.messages.publish("no cluster")
            return
        if beginning == "create":
            self._step("create")
        if self.node in voting:
            self._step("upload")
        self.messages.publish("voting", json.dumps(voting))

    def _must_join(self) -> bool:
        """Return whether this node is not a member. One that was removed from etcd may still have data."""
        for sender in self.messages.senders("voting") if self.node in self.control_plane else ():
            return self.node not in json.loads(self.messages.text("voting", sender))
        return not self.states[self.node]["joined"]

    def _join(self) -> None:
        if not (self.is_formed and self._must_join()):
            return
        self.actions.append("join the cluster")
        if self.dry:
            return
        with self._turn(needed=self.node in self.control_plane):
            self.tell("joining the cluster")
            self._step("join", **self._credential())

    def _maintain(self) -> None:
        """Change the node's version, configuration and certificates, while no other node does."""
        if not self.is_formed or self._must_join() or not self.states[self.node]["joined"]:
            return
        pending = self._step("maintain", dry=True, **self._credential())["actions"]
        if pending and not self.dry:
            self.actions.clear()
            with self._turn():
                self.tell("; ".join(pending))
                self._step("maintain", **self._credential())

    def _objects(self) -> None:
        if self.node != plan.acting_node(self.states, self.control_plane) or not self.is_formed:
            return
        if self.dry and self._must_join():
            return
        ready = list(self.states) if self.settings["builtin_network"] else []
        drains = apply_objects(self._step, self.tell, self.args["objects"], ready, dry=self.dry)
        self.actions += drains

    @contextmanager
    def _turn(self, *, needed: bool = True) -> Iterator[None]:
        """Wait until no other node is changed. Raises ClusterError if the change of one has failed."""
        with self.messages.lock.open("w") as lock:
            if needed:
                fcntl.flock(lock, fcntl.LOCK_EX)
            if failed := self.messages.senders("failed"):
                raise ClusterError(f"not changed, because {failed[0]} has failed")
            try:
                yield
            except BaseException:
                self.messages.publish("failed")  # before the next node gets its turn
                raise

    def _sources(self, version: str) -> dict[str, Any]:
        """Return where the programs and images are. A lab builds them, unless the topology names programs."""
        given = dict(self.args["sources"])
        if not given["programs"]:
            from cluster_cli.control.kubernetes.lab_software import ensure_software  # slow to import

            folder = ensure_software(version, self.tell)
            helm = (given["helm"] or f"{folder}/helm") if given["needs_helm"] else ""
            given |= {"programs": str(folder), "helm": helm, "archives": [str(folder), *given["archives"]]}
        return given

    def _credential(self) -> dict[str, str]:
        """Return a short-lived credential with the rights of this node's kubelet."""
        authority, user = self.args["authority"], f"system:node:{self.node}"
        client = kubernetes_keys.new_client(authority, user, "system:nodes", JOIN_LIFE)
        kubeconfig = kubernetes_keys.kubeconfig("kubernetes", self.settings["endpoint"], authority, user, client)
        return {"credential": "".join(client), "kubeconfig": kubeconfig}

    def _send(self, step: str, payload: sources.Payload) -> None:
        """Copy a file to the node, and let a step take it."""
        self.actions.append(f"{step} {payload.name}")
        if not self.dry:
            self.tell(self.actions[-1])
            remote = f"{self._connection._shell.tmpdir or self._make_tmp_path()}/payload"
            self._transfer_file(str(payload.path), remote)
            self._step(step, file=remote, name=payload.name, checksum=payload.checksum)

    def _step(self, step: str, **fields: object) -> dict[str, Any]:
        """Run a step on the node, record its actions, and return its answer. Raises ClusterError."""
        request = {**self.settings, "dry": self.dry}
        if step != "look":
            is_mixed = len(plan.running_versions(self.states, self.control_plane)) > 1
            request |= {"version": self.version, "is_settled": not (is_mixed or self.settings["upgrade"])}
        arguments = {
            "source": program_script("kubernetes.steps"),
            "arguments": [step, json.dumps(request | fields)],
        }
        result = self._execute_module("cluster.core.run_program", module_args=arguments, task_vars=self.task_vars)
        if result.get("failed") or result.get("unreachable"):
            raise ClusterError(str(result.get("stderr") or result.get("msg")))
        answer: dict[str, Any] = json.loads(result["stdout"])
        self.actions += answer.get("actions", ())
        for note in answer.get("notes", ()):
            show_note(self.messages.node, note)
        return answer
