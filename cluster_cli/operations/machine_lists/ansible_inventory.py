"""Read an Ansible inventory with Ansible's own code. The inventory can be a file, a directory or a script."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists.machine import ListedMachine

IMPLICIT_GROUPS = ("all", "ungrouped")
DEFAULT_PLUGINS = ("host_list", "script", "auto", "yaml", "ini", "toml")  # Ansible's defaults
CONNECTION_VARIABLE = re.compile(r"ansible_(ssh_)?(host|user|port|private_key_file|common_args|extra_args)")
PROXY_JUMP = re.compile(r"(?:ProxyJump[= ]|-J ?)(\S+)")
OPTIONS_WITH_VALUE = {"-W", "-F", "-i", "-l", "-o", "-p"}  # the ssh options that are followed by a value
PROXY_COMMAND = re.compile(r"ProxyCommand[= ]ssh (.+)")  # the form in Ansible's documentation


def read_machines(path: Path) -> list[ListedMachine]:
    """Return the machines of an inventory. Raises ClusterError if it has none."""
    result = [to_machine(name, groups, variables) for name, groups, variables in read_hosts(path)]
    if not result:
        raise ClusterError(
            f"{path} has no hosts",
            why="Ansible found no hosts; see its warnings above",
            hint=f"try: ansible-inventory -i {path} --list",
            code=Exit.USAGE,
        )
    return result


def read_hosts(path: Path) -> Iterator[tuple[str, tuple[str, ...], Mapping[str, Any]]]:
    """Yield each host with its groups and its connection variables."""
    from ansible import constants
    from ansible.errors import AnsibleError
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.template import Templar
    from ansible.vars.manager import VariableManager

    enabled = [
        name for name in constants.INVENTORY_ENABLED if name not in (*DEFAULT_PLUGINS, "cluster.core.topology")
    ]
    constants.INVENTORY_ENABLED = [*DEFAULT_PLUGINS, *enabled]  # this project's ansible.cfg omits some defaults
    loader = DataLoader()
    try:
        inventory = InventoryManager(loader=loader, sources=[str(path)])
        manager = VariableManager(loader=loader, inventory=inventory)
        for host in inventory.get_hosts("all"):
            variables = manager.get_vars(host=host)
            templar = Templar(loader=loader, variables=variables)
            connection_vars = {
                name: templar.template(value)
                for name, value in variables.items()
                if CONNECTION_VARIABLE.fullmatch(name)
            }
            yield (
                host.name,
                tuple(group.name for group in host.get_groups() if group.name not in IMPLICIT_GROUPS),
                connection_vars,
            )
    except AnsibleError as error:
        raise ClusterError(f"Ansible cannot read {path}", why=str(error), code=Exit.USAGE) from error


def to_machine(name: str, groups: tuple[str, ...], variables: Mapping[str, Any]) -> ListedMachine:
    """Convert an inventory host to a machine. As in Ansible, the older `ansible_ssh_*` names are accepted."""
    settings = {key.replace("ansible_ssh_", "ansible_"): value for key, value in variables.items() if value}
    arguments = " ".join(str(settings.get(f"ansible_{kind}_args", "")) for kind in ("common", "extra"))
    return ListedMachine(
        name,
        str(settings.get("ansible_host", name)),
        user=str(settings.get("ansible_user", "")),
        port=int(settings["ansible_port"]) if "ansible_port" in settings else None,
        key=str(settings.get("ansible_private_key_file", "")),
        jump=jump_host(shlex.split(arguments)),
        groups=groups,
    )


def jump_host(arguments: Sequence[str]) -> str:
    """Return the jump host that these ssh arguments specify, or "" if there is none."""
    if jump_match := PROXY_JUMP.search(" ".join(arguments)):
        return jump_match[1]
    command = next((match[1].split() for argument in arguments if (match := PROXY_COMMAND.search(argument))), [])
    options, destination = {}, ""
    while command:
        token = command.pop(0)
        if token[:2] in OPTIONS_WITH_VALUE:
            options[token[:2]] = token[2:] or (command.pop(0) if command else "")
        elif not token.startswith("-"):
            destination = destination or token
    port = f":{options['-p']}" if "-p" in options else ""
    user = f"{options['-l']}@" if "-l" in options and "@" not in destination else ""
    return f"{user}{destination}{port}" if "-W" in options else ""
