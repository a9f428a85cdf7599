"""Adapt the name and the settings of a listed machine to what a topology accepts."""

import os
import re
import unicodedata
from dataclasses import replace
from pathlib import Path
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import not_carried
from cluster_cli.operations.machine_lists.ssh_command import HOST
from cluster_cli.topology.fields import FilePath, JumpHost, UserName

FORMATS: dict[str, Any] = {"user": UserName, "key": FilePath, "jump": JumpHost, "jump_key": FilePath}


def with_valid_values(machine: ListedMachine, source: Path) -> ListedMachine:
    """Return the machine with a valid node name, and without invalid settings. Each change gets a note."""
    if machine.left_out:
        return machine
    if not HOST.fullmatch(machine.host):
        return replace(machine, left_out=f'"{machine.host[:60]}" is not a host name or an address')
    for field, annotation in FORMATS.items():
        try:
            if value := getattr(machine, field):
                annotation.__metadata__[0].check(value)
        except ValueError as error:
            cleared: dict[str, Any] = {field: ""}
            machine = replace(machine, **cleared).with_notes(not_carried(f"`ssh.{field}`", str(error)))
    if (name := node_name(machine.name)) != machine.name.lower():
        machine = machine.with_notes(f'renamed, because "{machine.name}" is not a valid name for a node')
    key, jump_key = key_path(machine.key, source), key_path(machine.jump_key, source) if machine.jump else ""
    if jump_key and not os.path.isfile(os.path.expanduser(jump_key)):  # noqa: PTH111, PTH113 (these never raise)
        why = "the file does not exist; when it does, set `ssh.jump_key`"
        jump_key, machine = "", machine.with_notes(not_carried(f"the key {jump_key} of the jump host", why))
    return replace(machine, name=name, key=key, jump_key=jump_key)


def node_name(name: str) -> str:
    """Return a host name that is as close as possible to a machine's name, such as `web-1` for `Web_1`."""
    plain = "".join(char for char in unicodedata.normalize("NFKD", name) if not unicodedata.combining(char))
    labels = [name.lower()] if is_address(name) else plain.lower().split(".")
    valid = ".".join(filter(None, (re.sub("[^a-z0-9-]+", "-", label).strip("-") for label in labels)))
    return valid if re.search("[a-z]", valid) else f"node-{valid.replace('.', '-')}".strip("-")


def key_path(key: str, source: Path) -> str:
    """Return the path of a key so that it is valid in any directory.

    Ansible looks for a relative path in the current directory, but a topology looks next to its own file.
    """
    key = os.path.expandvars(re.sub(r"^(\$HOME|\$\{HOME\}|%d)/", "~/", key))
    if not key or key.startswith(("~", "/")):
        return key
    candidates = [folder / key for folder in (Path.cwd(), source.absolute().parent)]
    return os.path.normpath(next(filter(os.path.exists, candidates), candidates[0]))
