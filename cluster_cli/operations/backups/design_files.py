"""Give the designs that a topology extends, and their files, a place among the cluster's own files."""

import json
import os
from collections.abc import Iterable
from itertools import pairwise
from pathlib import Path

from cluster_cli.base.topology_file import read_text
from cluster_cli.render.designs import KEY, KEY_LINE, merged_file

FOLDER = ".design"


def real(path: Path) -> Path:
    """Return a path without links and ".." in its directories."""
    return Path(os.path.realpath(path.parent), path.name)


def is_beside_design(file: Path, designs: Iterable[Path]) -> bool:
    """Return whether a file is in the directory of one of these designs, or below it."""
    return any(real(file).is_relative_to(design.parent) for design in designs)


def design_contents(topology: Path, referenced: Iterable[Path]) -> dict[str, bytes]:
    """Return the topology, its designs and their files by relative path, with each `extends` pointing there.

    `referenced` are the files and directories that the merged topology uses.
    """
    merged, folder = merged_file(topology), real(topology).parent
    used = [
        real(path) for path in referenced if real(path) in merged.files or is_beside_design(path, merged.designs)
    ]
    files = [file for path in used for file in (path, *sorted(path.rglob("*"))) if file.is_file()]
    outside = [path for path in (*merged.designs, *files) if not path.is_relative_to(folder)]
    root = os.path.commonpath([path.parent for path in outside]) if outside else folder

    def stored(path: Path) -> Path:
        return path.relative_to(folder) if path.is_relative_to(folder) else FOLDER / path.relative_to(root)

    contents = {str(stored(path)): path.read_bytes() for path in (*merged.designs, *outside)}
    for file, design in pairwise((real(topology), *merged.designs)):
        line = f"{KEY}: {json.dumps(os.path.relpath(stored(design), stored(file).parent))}"
        text = read_text(file)
        contents[str(stored(file))] = KEY_LINE.sub(line.replace("\\", "\\\\"), text).encode()
    return contents
