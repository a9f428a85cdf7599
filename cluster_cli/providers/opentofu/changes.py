"""Read a saved plan (https://opentofu.org/docs/internals/json-format/), and refuse what nobody agreed to."""

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.opentofu.root_module import Entry

CREATE, UNCHANGED = ("create",), ("no-op",)
KEY = re.compile(r'\["([^"/]*)[^"]*"\]')  # matches ["db1"] and ["db1/data"]


@dataclass(frozen=True)
class ResourceChange:
    """A planned change. `is_tainted` says that the resource is replaced because its creation failed."""

    address: str
    actions: tuple[str, ...]
    is_tainted: bool

    def node(self, nodes: Collection[str]) -> str:
        """Return the one of `nodes` whose name is the resource's key, or "" for a shared resource."""
        return next((key for key in KEY.findall(self.address) if key in nodes), "")

    @property
    def destroys(self) -> bool:
        """Whether the resource is deleted or replaced. `forget` keeps it, but outside the state and unused."""
        return bool({"delete", "forget"}.intersection(self.actions))

    def __str__(self) -> str:
        return f"{'replace' if len(self.actions) > 1 else self.actions[0]} {self.address}"


def read_changes(plan: str) -> list[ResourceChange]:
    """Return an entry for each managed resource in the output of `show -json`, also if it does not change."""
    return [
        ResourceChange(
            row["address"], tuple(row["change"]["actions"]), row.get("action_reason") == "replace_because_tainted"
        )
        for row in json.loads(plan).get("resource_changes", ())
        if row["mode"] == "managed"
    ]


def refuse_recreation(changes: Sequence[ResourceChange], entries: Mapping[str, Entry], root: str) -> None:
    """Raise ClusterError if a resource that a finished node once had would be created again, and so be empty."""
    created = [(change, entries.get(change.node(entries))) for change in changes if change.actions == CREATE]
    if lost := [
        change
        for change, entry in created
        if entry and entry.is_finished and (not entry.resources or change.address in entry.resources)
    ]:
        raise ClusterError(
            "the module's plan would create parts of existing nodes again; it was not applied",
            where=root,
            why=f"the platform or the state no longer has {', '.join(change.address for change in lost)}",
            hint=f"if they still exist, repair the state. If a machine is gone, run `cluster node replace "
            f"{lost[0].node(entries)}`. To create them as they are, run `tofu apply` in that directory",
        )


def refuse_destruction(changes: Sequence[ResourceChange], root: str) -> None:
    """Raise ClusterError if one of these changes destroys or replaces something."""
    if refused := [str(change) for change in changes if change.destroys]:
        raise ClusterError(
            "the module's plan would destroy something; it was not applied",
            where=root,
            why="; ".join(refused),
            hint="undo the change of the module or its variables, or add the attribute to `ignore_changes`. To "
            "give a node a new machine, run `cluster node replace NODE`",
        )
