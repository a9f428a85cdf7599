"""Read the user's playbooks, and find the files that they use."""

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.error import MarkedYAMLError, YAMLError

from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology

VARIABLES = ("group_vars", "host_vars")
# Directories next to a playbook in which Ansible looks for files.
BESIDE = (
    *VARIABLES,
    *("collections", "files", "handlers", "library", "module_utils", "roles", "tasks", "templates", "vars"),
    *(f"{kind}_plugins" for kind in ("action", "callback", "filter", "lookup", "test")),
)
CLUSTERS = ("secrets.yml", "secrets.sops.yml", "access.jsonl")  # files that the cluster writes beside the topology
VAULT = "$ANSIBLE_VAULT;"
NAMED = re.compile(r"[\w./~-]*\w\.\w+")  # a word that can be the name of a file
PLAYBOOK_DIR = re.compile(r"\{\{\s*playbook_dir\s*\}\}")
LARGEST = 1 << 20  # bytes; a larger file is not read, and is compared only by its size and modification time
IMPORTS = {f"{prefix}import_playbook" for prefix in ("", "ansible.builtin.", "ansible.legacy.")}


@dataclass(frozen=True)
class Hosts:
    """One host pattern from the `hosts` of a play, with its line number."""

    pattern: str
    line: int


def hosts_of(playbook: Path) -> list[Hosts]:
    """Return the host patterns of all plays. Raises ValueError with the reason if the file is not a playbook."""
    text = playbook.read_text(encoding="utf-8")
    if text.startswith(VAULT):
        return []
    try:
        plays = YAML(typ="safe", pure=True).compose(text)
    except MarkedYAMLError as error:
        line = f"line {error.problem_mark.line + 1}: " if error.problem_mark else ""
        raise ValueError(f"{line}{error.problem}") from None
    except YAMLError as error:
        raise ValueError(str(error)) from None
    if plays is None or plays.id != "sequence" or not plays.value:
        raise ValueError("it must be a list of plays")
    return [hosts for play in plays.value for hosts in hosts_of_play(play)]


def hosts_of_play(play: Any) -> Iterator[Hosts]:
    """Yield the host patterns of a play. Raises ValueError if the play has no `hosts`, or has `vars_prompt`."""
    line = play.start_mark.line + 1
    keys = {key.value: value for key, value in play.value} if play.id == "mapping" else {}
    if "vars_prompt" in keys:
        raise ValueError(f"line {line}: `vars_prompt` needs interactive input")
    if "hosts" not in keys and not IMPORTS & keys.keys():
        raise ValueError(f"line {line}: a play must have `hosts`")
    if found := keys.get("hosts"):
        for each in found.value if found.id == "sequence" else [found]:
            for part in re.split("[,:]", str(each.value)) if "{{" not in str(each.value) else ():
                yield Hosts(part.strip(" &!"), each.start_mark.line + 1)


def playbook_files(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files that the playbooks of the topology use. `path` is the topology file."""
    found = (used_files(resolve_path(path, each.file), path) for each in topology.playbooks.values())
    yield from dict.fromkeys(file for files in found for file in files)


def used_files(playbook: Path, topology: Path) -> list[Path]:
    """Return the playbook, the files next to it that Ansible finds by itself, and all files that they refer to.

    Roles and variables next to the topology file are included too.
    """
    folders = [topology.parent / name for name in (*VARIABLES, "roles")]
    clusters = {topology, *(topology.parent / name for name in CLUSTERS)}
    found, waiting = dict[Path, None](), [playbook, *(file for folder in folders for file in files_in(folder))]
    while waiting:
        file = waiting.pop()
        if file in found or file in clusters or not file.is_file():
            continue
        found[file] = None
        if file.suffix in (".yml", ".yaml"):
            waiting += [inner for name in BESIDE for inner in files_in(file.parent / name)]
            waiting += named_files(file, playbook.parent)
    return sorted(found)


def files_in(folder: Path) -> Iterator[Path]:
    """Yield the files in a directory, at any depth."""
    return (path for path in folder.rglob("*") if path.is_file() and path.suffix != ".pyc")


def named_files(file: Path, playbook_dir: Path) -> Iterator[Path]:
    """Yield the files that `file` names by a relative path or with `{{ playbook_dir }}`, if they exist."""
    text = PLAYBOOK_DIR.sub(os.path.relpath(playbook_dir, file.parent), content(file).decode(errors="replace"))
    for name in set(NAMED.findall(text)):  # Path.is_file would raise an error for a token that is too long
        if not name.startswith(("/", "~")) and os.path.isfile(named := file.parent / name):  # noqa: PTH113
            yield named.resolve() if ".." in name else named


def is_large(file: Path) -> bool:
    """Return whether a file is too large to be read."""
    return file.stat().st_size > LARGEST


def content(file: Path) -> bytes:
    """Return the content of a file, or the size and time of a large one."""
    info = file.stat()
    return f"{info.st_size} {info.st_mtime_ns}".encode() if is_large(file) else file.read_bytes()
