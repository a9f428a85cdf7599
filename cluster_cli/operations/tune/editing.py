"""Write a proposal's values into the text of the topology, and refuse anything beyond them."""

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.topology_change import Refusal, TopologyChange, prepare_change
from cluster_cli.operations.tune.proposal import Field
from cluster_cli.render.node_edits.values import set_field
from cluster_cli.render.workspace import Workspace

# The only fields that tuning changes. None of them decides whether a write is safe, or what is kept.
TUNABLE = (
    "databases.*.settings.innodb_buffer_pool_size",
    "databases.*.settings.max_connections",
    "caches.*.memory",
    "load_balancers.*.max_connections",
    "load_balancers.*.backends.*.servers.*.weight",
    "nodes.*.weight",
    "web.*.php.workers",
)


def changed_fields(old: Any, new: Any, path: Field = ()) -> Iterator[Field]:
    """Yield the paths at which two dumps of a topology differ."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        for key in dict.fromkeys((*old, *new)):
            yield from changed_fields(old.get(key), new.get(key), (*path, str(key)))
    elif old != new:
        yield path


def prepare_values(workspace: Workspace, values: Mapping[Field, int | str]) -> TopologyChange:
    """Return the changed topology file. Raises ClusterError if it is invalid, or if other fields change too."""

    def edit(text: str) -> str:
        for path, value in values.items():
            text = set_field(text, path, str(value))
        return text

    refusal = Refusal("the topology cannot be changed that way", "edit the file yourself")
    change = prepare_change(workspace, [path[1] for path in values if path[0] == "nodes"], edit, refusal)
    sites = {name: it.second_site.of for name, it in change.topology.databases.items() if it.second_site}
    for path in changed_fields(workspace.topology.model_dump(), change.topology.model_dump()):
        inherited = (path[0], sites.get(path[1], ""), *path[2:]) if path[0] == "databases" else path
        is_tunable = any(fnmatchcase(".".join(path), pattern) for pattern in TUNABLE)
        if not is_tunable or not (path in values or inherited in values):
            why = f"{'.'.join(path)} would change too, for example through a YAML anchor"
            raise ClusterError(refusal.message, why=why, hint=refusal.hint, code=Exit.USAGE)
    return change
