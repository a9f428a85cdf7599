"""Find the files and directories on the control machine that a topology names, by the types of its fields."""

from dataclasses import dataclass
from functools import reduce
from typing import Any, get_args

from cluster_cli.providers.traits import PROVIDERS
from cluster_cli.topology.base import Model
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import FilePath, Folder
from cluster_cli.topology.kubernetes import Chart
from cluster_cli.topology.machines import Opentofu
from cluster_cli.topology.model import Topology
from cluster_cli.topology.path_types import EITHER, LOGIN_KEY, SOFTWARE, TLS_KEY
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.references import marked_values
from cluster_cli.topology.spark import Spark

FILE, FOLDER = PATH_FORMATS = (get_args(FilePath)[1], get_args(Folder)[1])


@dataclass(frozen=True)
class LocalFile:
    """A file or directory that a topology names.

    Attributes:
        name: The path as it is written. `resolve_path` locates it.
        shape: "file", "directory" or "file or directory".
        kind: TLS_KEY, LOGIN_KEY, SOFTWARE, or "" for any other content.
    """

    field: FieldPath
    name: str
    shape: str
    kind: str


@cached_per_topology
def local_files(topology: Topology) -> tuple[LocalFile, ...]:
    """Return all local files that a topology uses, except its designs."""
    marks = (FILE, FOLDER, EITHER, TLS_KEY, LOGIN_KEY, SOFTWARE)
    marked = {mark: dict(marked_values(topology, Topology, mark, ())) for mark in marks}
    unused = {traits.section for traits in PROVIDERS.values()} - {topology.traits.section}
    unused |= {"extends", "node_defaults"}  # each node has the defaults' values
    files = []
    for field, value in (marked[FILE] | marked[FOLDER]).items():
        shape = EITHER if field in marked[EITHER] else "directory" if field in marked[FOLDER] else "file"
        kind = next((mark for mark in (TLS_KEY, LOGIN_KEY, SOFTWARE) if field in marked[mark]), "")
        is_used = field[0] not in unused and not (kind == LOGIN_KEY and topology.traits.on_this_machine)
        if is_used and (name := local_name(reduce(child, field[:-1], topology), field[-1], value)):
            files.append(LocalFile(field, name, shape, kind))
    return tuple(files)


def child(parent: Any, key: str | int) -> Any:
    """Return a field of a model, or an item of a map or list."""
    return getattr(parent, str(key)) if isinstance(parent, Model) else parent[key]


def local_name(owner: object, key: str | int, value: str) -> str:
    """Return the path that the field `key` of `owner` stands for, or "" if its value is not a local path."""
    if isinstance(owner, Chart) and key == "chart":
        return value if owner.is_local else ""
    if isinstance(owner, Spark) and key == "source":
        return owner.local_archive
    if isinstance(owner, Opentofu) and key == "program":
        return value if "/" in value else ""
    return "" if value.startswith(("http://", "https://")) else value
