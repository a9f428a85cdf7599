"""Read an Ansible inventory with Ansible's own code: a file, a directory or a script."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists.machine import Listed

ALL = ("all", "ungrouped")
FORMATS = ("host_list", "script", "auto", "yaml", "ini", "toml")  # Ansible's defaults
USED = re.compile(r"ansible_(ssh_)?(host|user|port|private_key_file|common_args|extra_args)")
JUMP = re.compile(r"(?:ProxyJump[= ]|-J ?)(\S+)")
VALUED = {"-W", "-F", "-i", "-l", "-o", "-p"}  # options of ssh that have a value
BY_COMMAND = re.compile(r"ProxyCommand[= ]ssh (.+)")  # the form in Ansible's documentation


def machines(path: Path) -> list[Listed]:
    """Return the machines of an inventory. Raises ClusterError if it has none."""
    found = [listed(name, groups, variables) for name, groups, variables in hosts(path)]
    if not found:
        raise ClusterError(
            f"{path} has no hosts",
            why="Ansible found none; its warnings are above",
            hint=f"try: ansible-inventory -i {path} --list",
            code=Exit.USAGE,
        )
    return found


def hosts(path: Path) -> Iterator[tuple[str, tuple[str, ...], Mapping[str, Any]]]:
    """Yield each host with its groups and the variables of its connection."""
    from ansible import constants
    from ansible.errors import AnsibleError
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.template import Templar
    from ansible.vars.manager import VariableManager

    enabled = [name for name in constants.INVENTORY_ENABLED if name not in (*FORMATS, "cluster.core.topology")]
    constants.INVENTORY_ENABLED = [*FORMATS, *enabled]  # the project's ansible.cfg enables fewer plugins
    loader = DataLoader()
    try:
        inventory = InventoryManager(loader=loader, sources=[str(path)])
        manager = VariableManager(loader=loader, inventory=inventory)
        for host in inventory.get_hosts("all"):
            variables = manager.get_vars(host=host)
            templar = Templar(loader=loader, variables=variables)
            used = {name: templar.template(value) for name, value in variables.items() if USED.fullmatch(name)}
            yield host.name, tuple(group.name for group in host.get_groups() if group.name not in ALL), used
    except AnsibleError as error:
        raise ClusterError(f"Ansible cannot read {path}", why=str(error), code=Exit.USAGE) from error


def listed(name: str, groups: tuple[str, ...], variables: Mapping[str, Any]) -> Listed:
    """Convert an inventory host to a machine. As in Ansible, the older `ansible_ssh_*` names are accepted."""
    known = {key.replace("ansible_ssh_", "ansible_"): value for key, value in variables.items() if value}
    arguments = " ".join(str(known.get(f"ansible_{kind}_args", "")) for kind in ("common", "extra"))
    return Listed(
        name,
        str(known.get("ansible_host", name)),
        user=str(known.get("ansible_user", "")),
        port=int(known["ansible_port"]) if "ansible_port" in known else None,
        key=str(known.get("ansible_private_key_file", "")),
        jump=jump_host(shlex.split(arguments)),
        groups=groups,
    )


def jump_host(arguments: Sequence[str]) -> str:
    """Return the jump host in arguments of ssh; empty if there is none."""
    if found := JUMP.search(" ".join(arguments)):
        return found[1]
    command = next((match[1].split() for each in arguments if (match := BY_COMMAND.search(each))), [])
    options, destination = {}, ""
    while command:
        word = command.pop(0)
        if word[:2] in VALUED:
            options[word[:2]] = word[2:] or (command.pop(0) if command else "")
        elif not word.startswith("-"):
            destination = destination or word
    port = f":{options['-p']}" if "-p" in options else ""
    user = f"{options['-l']}@" if "-l" in options and "@" not in destination else ""
    return f"{user}{destination}{port}" if "-W" in options else ""
