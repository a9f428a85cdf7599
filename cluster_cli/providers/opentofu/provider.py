"""Provide nodes through the user's module for OpenTofu or Terraform. Only a plan that was read is applied."""

import json
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.interface import RUNNING, Check, NodesWithDataError, Notify
from cluster_cli.providers.opentofu.changes import (
    CREATE,
    UNCHANGED,
    ResourceChange,
    read_changes,
    refuse_destruction,
    refuse_recreation,
)
from cluster_cli.providers.opentofu.program import Program, find_program
from cluster_cli.providers.opentofu.root_module import (
    STATE,
    Entry,
    node_inputs,
    read_record,
    write_json,
    write_record,
    write_root_module,
)
from cluster_cli.providers.virtual.machines import UNFINISHED, Found, VirtualMachines
from cluster_cli.providers.virtual.order import Order, machine_name
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.files import STATE_FOLDER, resolve_path

Entries = Mapping[str, Entry]
Apply = Callable[[Notify], None]


class ModuleMachines(VirtualMachines):
    """The machines in the state of the cluster's root module. The base classes describe the methods."""

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)
        assert self.topology.opentofu  # validation requires it
        self.settings, path = self.topology.opentofu, workspace.paths.topology
        self.root, self.module = path.parent / STATE_FOLDER, resolve_path(path, self.settings.module)
        self.chooses_addresses = self.settings.chooses_addresses
        name = self.settings.program
        program = find_program(str(resolve_path(path, name)) if "/" in name else name)
        self.program = Program(program, self.root, workspace.paths.state / "opentofu")
        self.refuse_wrong_state()

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        if path := shutil.which("tofu") or shutil.which("terraform"):
            return [Check("opentofu", "ok", path)]
        return [Check("opentofu", "warn", "neither tofu nor terraform is in PATH", "install OpenTofu")]

    def refuse_wrong_state(self) -> None:
        """Raise ClusterError if the state is another cluster's, or if it is missing although machines exist."""
        entries = read_record(self.root).values()
        if any(entry.mark.owner != self.owner for entry in entries):
            raise ClusterError(
                "this state belongs to another cluster",
                where=str(self.root),
                why="its machines were created under another name, or with other secrets",
                hint="if you copied the directory to make a new cluster, delete this copy of the state. "
                "Otherwise restore the cluster's name and secrets",
            )
        has_backend = any(self.root.glob("*.tf")) or any(self.root.glob("*.tofu"))
        if any(entry.is_finished for entry in entries) and not has_backend and not (self.root / STATE).exists():
            raise self.lost_state_error()

    def lost_state_error(self) -> ClusterError:
        """Return the error for a state that does not know the recorded machines."""
        return ClusterError(
            "the state of the cluster's machines is missing",
            where=str(self.root / STATE),
            why="without it, the module would create all machines a second time",
            hint=f"get it from the last control machine, or with `cluster restore cluster --into DIR`. If the "
            f"machines are gone, delete the directory {STATE_FOLDER}",
        )

    def find(self) -> dict[str, Found]:
        return {
            node: Found(entry.mark, RUNNING if entry.is_finished else UNFINISHED, entry.host_keys)
            for node, entry in read_record(self.root).items()
        }

    def refuse_obstacles(self, nodes: Sequence[str], found: Mapping[str, Found]) -> None:
        """Do nothing: a module cannot touch a machine that is not in its state."""

    def check_replacement(self, node: str) -> None:
        super().check_replacement(node)
        with self.plan_deletion([node]):
            pass

    @contextmanager
    def plan(self, entries: Entries, *options: str) -> Iterator[tuple[list[ResourceChange], Apply]]:
        """Save a plan for these machines. Yield all its resources, and a function that applies exactly it."""
        write_root_module(self.root, self.module, self.settings)
        secrets = {variable: self.secret(name) for variable, name in self.settings.secret_variables.items()}
        with tempfile.TemporaryDirectory(dir=self.workspace.paths.sockets.parent) as folder:
            variables, plan = Path(folder) / "secret.tfvars.json", f"{folder}/plan"
            write_json(variables, self.variables(entries) | secrets)

            def apply(notify: Notify) -> None:
                write_json(self.root / "terraform.tfvars.json", self.variables(entries))  # for runs by hand
                self.program.run("apply", plan, progress=lambda line: notify("", line))

            self.program.run("init")
            self.program.run("plan", f"-var-file={variables}", f"-out={plan}", *options)
            changes = read_changes(self.program.run("show", "-json", plan))
            is_empty = all(change.actions == CREATE for change in changes)
            if is_empty and any(entry.is_finished for entry in entries.values()):
                raise self.lost_state_error()
            refuse_recreation(changes, entries, str(self.root))
            yield changes, apply

    def variables(self, entries: Entries) -> dict[str, Any]:
        """Return the module's variables, except for the secrets."""
        cluster = {"name": self.topology.name, "id": self.owner, "subnet": str(self.topology.network.subnet)}
        nodes = {node: entry.inputs for node, entry in entries.items()}
        return {**self.settings.variables, "cluster": cluster, "nodes": nodes}

    def other_changes(self) -> list[str]:
        if not (entries := read_record(self.root)):
            return []
        finished = [node for node, entry in entries.items() if entry.is_finished]
        with self.plan(entries) as (changes, _):
            changes = [change for change in changes if change.node(entries) in ("", *finished)]
        refuse_destruction([change for change in changes if finished or not change.is_tainted], str(self.root))
        return [str(change) for change in changes if change.actions != UNCHANGED]

    def provide(self, orders: Sequence[Order], notify: Notify, *, may_delete: bool) -> None:
        entries = read_record(self.root)
        for order in orders:
            site = self.topology.nodes[order.node].site
            mark = replace(order.mark, address="") if self.chooses_addresses else order.mark
            entries[order.node] = Entry(mark, node_inputs(order, site, with_address=not self.chooses_addresses))
        # Do not try again to create a node that has left the topology since.
        given_up = [node for node in entries if not entries[node].is_finished and node not in self.topology.nodes]
        with self.plan(without(entries, given_up)) as (changes, apply):
            self.check_creation(changes, entries, may_delete=may_delete)
            write_record(self.root, entries)
            if orders or given_up or any(change.actions != UNCHANGED for change in changes):
                apply(notify)
                self.record_outputs(without(entries, given_up))
            self.record_resources(changes)

    def record_resources(self, applied: Sequence[ResourceChange]) -> None:
        """Record which resources each node has, after a plan was applied."""
        entries = read_record(self.root)
        by_node: dict[str, list[str]] = {node: [] for node in ("", *entries)}
        for change in applied:
            by_node[change.node(entries)].append(change.address)
        write_record(self.root, {node: replace(entries[node], resources=tuple(by_node[node])) for node in entries})

    def check_creation(self, changes: Sequence[ResourceChange], entries: Entries, *, may_delete: bool) -> None:
        """Raise ClusterError if a plan destroys anything, except, with consent, what a failed run has left."""
        unfinished = [node for node, entry in entries.items() if not entry.is_finished]
        is_first_run = len(unfinished) == len(entries)
        leftovers = [
            change
            for change in changes
            if change.destroys and (change.node(entries) in unfinished or (is_first_run and change.is_tainted))
        ]
        refuse_destruction([change for change in changes if change not in leftovers], str(self.root))
        if leftovers and not may_delete:
            nodes = {change.node(entries) or change.address for change in leftovers}
            reason = f"an earlier run did not finish them, and the plan would {', '.join(map(str, leftovers))}"
            raise NodesWithDataError(nodes, reason, "check that they hold nothing of value")

    def record_outputs(self, entries: Entries) -> None:
        """Record the addresses and host keys that the module reports, and that its machines are finished."""
        outputs = json.loads(self.program.run("output", "-json")).get("nodes", {}).get("value")
        finished = dict(entries)
        for node in entries.keys() & self.topology.nodes.keys():
            try:
                address = str(IPv4Address(outputs[node]["address"]))
                keys = tuple(" ".join(key.split()[:2]) for key in outputs[node].get("host_keys") or ())
            except (KeyError, TypeError, ValueError, AttributeError):
                raise ClusterError(
                    f"the module reports no IPv4 address for {node}",
                    where=str(self.module),
                    hint='its output `nodes` must be a map like { web1 = { address = "10.0.0.11" } }',
                ) from None
            if not self.chooses_addresses and address != entries[node].mark.address:
                raise ClusterError(
                    f"the module gave {node} the address {address} instead of {entries[node].mark.address}",
                    where=str(self.module),
                    hint="use the node's `address` in the module, or set `opentofu.chooses_addresses: true`",
                )
            finished[node] = replace(
                entries[node], mark=replace(entries[node].mark, address=address), is_finished=True, host_keys=keys
            )
        write_record(self.root, finished)

    @contextmanager
    def plan_deletion(self, nodes: Sequence[str]) -> Iterator[Apply]:
        """Yield the function that deletes these nodes' resources. Raises ClusterError if it would delete more."""
        entries = read_record(self.root)
        with self.plan(without(entries, nodes)) as (changes, apply):
            refuse_destruction([change for change in changes if change.node(entries) not in nodes], str(self.root))
            yield apply

    def delete(self, nodes: Sequence[str], notify: Notify) -> None:
        with self.plan_deletion(nodes) as apply:
            apply(notify)
        write_record(self.root, without(read_record(self.root), nodes))

    def destroy(self, notify: Notify) -> list[str]:
        entries = read_record(self.root)
        if not self.root.exists():
            return []
        with self.plan(entries, "-destroy") as (_, apply):
            # If this fails half-way, the machines that are left stay in the record, and `down` can be repeated.
            apply(notify)
        write_record(self.root, {})
        return [machine_name(self.topology, node) for node in entries]


def without(entries: Entries, nodes: Sequence[str]) -> Entries:
    """Return the entries of the other nodes."""
    return {node: entry for node, entry in entries.items() if node not in nodes}
