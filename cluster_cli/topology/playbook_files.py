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

VARIABLE_DIRECTORIES = ("group_vars", "host_vars")
# Ansible searches these directories if they are next to a playbook.
ADJACENT_DIRECTORIES = (
    *VARIABLE_DIRECTORIES,
    *("collections", "files", "handlers", "library", "module_utils", "roles", "tasks", "templates", "vars"),
    *(f"{kind}_plugins" for kind in ("action", "callback", "filter", "lookup", "test")),
)
# `cluster` itself writes these files next to the topology file, so they do not count as files of a playbook.
CLUSTER_FILES = ("secrets.yml", "secrets.sops.yml", "access.jsonl")
VAULT_HEADER = "$ANSIBLE_VAULT;"
FILE_NAME = re.compile(r"[\w./~-]*\w\.\w+")  # matches a word that could be a file name
PLAYBOOK_DIR = re.compile(r"\{\{\s*playbook_dir\s*\}\}")
MAX_READ_BYTES = 1 << 20  # a larger file is not read; its size and modification time stand in for its content
IMPORT_KEYWORDS = {f"{prefix}import_playbook" for prefix in ("", "ansible.builtin.", "ansible.legacy.")}


@dataclass(frozen=True)
class HostPattern:
    """One host pattern from a play's `hosts`, with its line number."""

    pattern: str
    line: int


def host_patterns(playbook: Path) -> list[HostPattern]:
    """Return the host patterns of all plays. Raises ValueError with the reason if the file is not a playbook."""
    text = playbook.read_text(encoding="utf-8")
    if text.startswith(VAULT_HEADER):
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
    return [pattern for play in plays.value for pattern in play_host_patterns(play)]


def play_host_patterns(play: Any) -> Iterator[HostPattern]:
    """Yield the host patterns of a play. Raises ValueError if the play has no `hosts`, or has `vars_prompt`."""
    line = play.start_mark.line + 1
    keys = {key.value: value for key, value in play.value} if play.id == "mapping" else {}
    if "vars_prompt" in keys:
        raise ValueError(f"line {line}: `vars_prompt` needs interactive input")
    if "hosts" not in keys and not IMPORT_KEYWORDS & keys.keys():
        raise ValueError(f"line {line}: a play must have `hosts`")
    if hosts := keys.get("hosts"):
        for entry in hosts.value if hosts.id == "sequence" else [hosts]:
            for part in re.split("[,:]", str(entry.value)) if "{{" not in str(entry.value) else ():
                yield HostPattern(part.strip(" &!"), entry.start_mark.line + 1)


def playbook_files(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files that the playbooks of the topology use. `path` is the topology file."""
    file_lists = (used_files(resolve_path(path, playbook.file), path) for playbook in topology.playbooks.values())
    yield from dict.fromkeys(file for files in file_lists for file in files)


def used_files(playbook: Path, topology: Path) -> list[Path]:
    """Return the files that a playbook uses.

    These are the playbook, the files that Ansible finds next to the playbook, and the roles and variables next to
    the topology file. For each YAML file among them, the files that the YAML file refers to are included too.
    """
    folders = [topology.parent / name for name in (*VARIABLE_DIRECTORIES, "roles")]
    excluded = {topology, *(topology.parent / name for name in CLUSTER_FILES)}
    found, pending = dict[Path, None](), [playbook, *(file for folder in folders for file in files_in(folder))]
    while pending:
        file = pending.pop()
        if file in found or file in excluded or not file.is_file():
            continue
        found[file] = None
        if file.suffix in (".yml", ".yaml"):
            pending += [inner for name in ADJACENT_DIRECTORIES for inner in files_in(file.parent / name)]
            pending += referenced_files(file, playbook.parent)
    return sorted(found)


def playbook_words(playbook: Path, topology: Path) -> set[bytes]:
    """Return all words in the files of a playbook. Every variable that the playbook can use is among them."""
    # Include all templates. A task can compute a template's name, so it is unknown which templates are used.
    templates = (template for template in playbook.parent.rglob("*.j2") if template.is_file())
    files = (*used_files(playbook, topology), *templates)
    return {word for file in files for word in re.findall(rb"\w+", content(file))}


def files_in(folder: Path) -> Iterator[Path]:
    """Yield the files in a directory, at any depth."""
    return (path for path in folder.rglob("*") if path.is_file() and path.suffix != ".pyc")


def referenced_files(file: Path, playbook_dir: Path) -> Iterator[Path]:
    """Yield the existing files to which `file` refers by a relative path or with `{{ playbook_dir }}`."""
    text = PLAYBOOK_DIR.sub(os.path.relpath(playbook_dir, file.parent), content(file).decode(errors="replace"))
    for name in set(FILE_NAME.findall(text)):  # use os.path.isfile: Path.is_file fails on a very long name
        if not name.startswith(("/", "~")) and os.path.isfile(referenced := file.parent / name):  # noqa: PTH113
            yield referenced.resolve() if ".." in name else referenced


def is_large(file: Path) -> bool:
    """Return whether a file is too large to be read."""
    return file.stat().st_size > MAX_READ_BYTES


def content(file: Path) -> bytes:
    """Return the content of a file. For a large file, return its size and modification time instead."""
    info = file.stat()
    return f"{info.st_size} {info.st_mtime_ns}".encode() if is_large(file) else file.read_bytes()
