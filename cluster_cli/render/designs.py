"""Read a topology file together with the designs that it extends."""

import hashlib
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.topology_file import read_text
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.merging import beside_design, from_file, merge
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.shorthand import LocatedProblems, check_size, read_expanded, with_defaults
from cluster_cli.topology.syntax import Position, Tree, UnreadableError

KEY, MAX_DESIGNS = "extends", 8
# "DIRECTORY:COPY". Designs in the directory are read from the copy, which `fleet up --from` makes of a commit.
COPY_VARIABLE = "CLUSTER_DESIGNS_FROM"
KEY_LINE = re.compile(rf"^{KEY}:.*$", re.MULTILINE)


@dataclass(frozen=True)
class Merged:
    """A topology with everything that it inherits. Ranges are expanded, but `node_defaults` is not applied.

    Attributes:
        designs: The files that it extends, the nearest first.
        files: The files and directories beside those, to which they refer.
    """

    tree: Tree
    problems: LocatedProblems
    designs: Sequence[Path] = ()
    files: Sequence[Path] = ()

    @property
    def expanded(self) -> Tree:
        """The tree in which each node has its defaults."""
        return with_defaults(self.tree)


def read_merged(text: str, path: Path) -> Merged:
    """Return the topology in `text`, which belongs to the file `path`. Raises UnreadableError."""
    own, problems = read_expanded(text)
    trees, designs, files = [own], list[Path](), list[Path]()

    def move_path(design: Path, name: str) -> str:
        if not (found := beside_design(name, design)):
            return name
        files.append(found)
        relative = os.path.relpath(found, os.path.realpath(path.parent))
        return relative if relative.startswith("../") else f"./{relative}"

    while (link := trees[-1].parts.get(KEY)) and isinstance(link[1].plain, str):
        design, design_text = read_design(link[0], link[1].plain, [path, *designs])
        try:
            tree, found_problems = read_expanded(design_text)
        except UnreadableError as error:
            raise UnreadableError(replace(error.position, file=str(design)), error.problem) from None
        if not isinstance(tree.plain, dict):
            raise UnreadableError(
                link[0], Problem((KEY,), f"{design} is not a map of keys", "name a topology file")
            )
        problems += [(replace(position, file=str(design)), problem) for position, problem in found_problems]
        designs.append(design)
        trees.append(from_file(tree, Topology, design, partial(move_path, design)))
    if not designs:
        return Merged(own, problems)
    merged = trees.pop()
    while trees:  # a name is never inherited, because it selects the cluster's keys and state
        unnamed = Tree.from_map({key: part for key, part in merged.parts.items() if key != "name"})
        merged = merge(trees.pop(), unnamed, Topology)
    check_size(merged)
    return Merged(merged, problems, designs, list(dict.fromkeys(files)))


def read_design(position: Position, name: str, chain: Sequence[Path]) -> tuple[Path, str]:
    """Return the path and the text of the design that the last file of `chain` names at `position`."""

    def refusal(message: str, hint: str) -> UnreadableError:
        return UnreadableError(position, Problem((KEY,), message, hint))

    try:
        design = Path(os.path.realpath(resolve_path(chain[-1], name)))
        directory, _, copy = os.environ.get(COPY_VARIABLE, "").partition(os.pathsep)
        if copy and design.is_relative_to(directory) and not design.is_relative_to(copy):
            design = Path(copy) / design.relative_to(directory)
        if design in (Path(os.path.realpath(file)) for file in chain):
            raise refusal(f"{design} would extend itself", "remove one `extends` of the circle")
        if len(chain) > MAX_DESIGNS:
            raise refusal(f"more than {MAX_DESIGNS} files extend each other", "merge some of them")
        if not design.is_file():
            raise refusal(f"there is no file {design}", "name a topology file, relative to this one")
        return design, read_text(design)
    except ClusterError as error:
        raise refusal(f"{error.what}: {error.why}", error.hint) from None
    except (OSError, ValueError) as error:
        raise refusal(f"the design cannot be read: {error}", "name a topology file") from None


def merged_file(path: Path) -> Merged:
    """Return the topology in a file that is known to be readable."""
    return read_merged(read_text(path), path)


def texts_digest(paths: Sequence[Path]) -> str:
    """Return the hash of some topology files. Where they are does not count, so a restored copy has the same."""
    texts = (KEY_LINE.sub("", read_text(path).replace("\r\n", "\n")) for path in paths)
    return hashlib.sha256("\0".join(texts).encode()).hexdigest()


def content_digest(paths: Sequence[Path]) -> str:
    """Return the hash of the contents of some files and directories, and of the names within the directories."""
    digest = hashlib.sha256()
    for path in paths:
        for file in filter(Path.is_file, (path, *sorted(path.rglob("*")))):
            with file.open("rb") as stream:
                digest.update(os.fsencode(file.relative_to(path)) + hashlib.file_digest(stream, "sha256").digest())
    return digest.hexdigest()


def design_version(path: Path) -> str:
    """Return the version of a topology's designs, with the files beside them; empty if it extends none."""
    merged = merged_file(path)
    both = texts_digest(merged.designs) + content_digest(merged.files)
    return hashlib.sha256(both.encode()).hexdigest()[:8] if merged.designs else ""
