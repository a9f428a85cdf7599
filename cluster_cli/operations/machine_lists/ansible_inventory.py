"""Read the machines of an Ansible inventory. The inventory can be a file, a directory or a script."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import connection_loader
from ansible.template import Templar
from ansible.vars.manager import VariableManager

from cluster_cli.base.addresses import is_address
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists.ansible_files import VAULT_HINT, load_inventory
from cluster_cli.operations.machine_lists.limits import check_machine_count
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import Report, not_carried
from cluster_cli.operations.machine_lists.ssh_arguments import with_ssh_arguments

IMPLICIT_GROUPS = ("all", "ungrouped")
ADDRESS_VARIABLES = ("ip", "private_ip", "private_ip_address", "internal_ip")  # kubespray's, and those of clouds
# The settings that are carried over, each with the option of Ansible's ssh plugin that ansible.cfg can set.
OPTIONS = {
    "host": "",
    "connection": "",
    "become_method": "",
    "become_user": "",
    "user": "remote_user",
    "port": "port",
    "private_key_file": "private_key_file",
    "args": "ssh_args",
    "common_args": "ssh_common_args",
    "extra_args": "ssh_extra_args",
}
SSH_CONNECTION = re.compile(r"(.*\.)?(smart|paramiko|(paramiko_|mitogen_)?ssh)")
# The variables that are only named, with the reason. Their values are never evaluated, since some are secrets.
UNSUPPORTED = {
    r"(ssh_)?pass(word)?": "`cluster` logs in with keys only; install your public key",
    r"(become|sudo|su)_pass(word)?": "`cluster` needs sudo without a password",
    r"(ssh_)?private_key(_passphrase)?": "load the key into your SSH agent",
    r"(ssh_)?host_key_checking": "`cluster` always checks host keys",
    r"(ssh|sshpass|scp|sftp|paramiko|control|become)_.*|timeout": "the topology has no such setting",
}


def read_machines(path: Path, report: Report) -> list[ListedMachine]:
    """Return the machines of an inventory. Raises ClusterError if it has none."""
    try:
        loader, inventory = load_inventory(path, report)
        check_machine_count(len(inventory.hosts))
        manager, defaults, machines = (
            VariableManager(loader=loader, inventory=inventory),
            configured_settings(),
            [],
        )
        for host in inventory.get_hosts("all"):
            variables = manager.get_vars(host=host)
            settings, errors = evaluate(variables, Templar(loader=loader, variables=variables))
            groups = tuple(str(group.name) for group in host.get_groups() if group.name not in IMPLICIT_GROUPS)
            machine = ListedMachine(
                str(host.name), str(host.name), groups=groups, notes=(*unsupported(variables),)
            )
            machines.append(with_settings(machine, defaults | settings, errors))
    except AnsibleError as error:
        raise ClusterError(f"Ansible cannot read {path}", why=str(error), code=Exit.USAGE) from error
    for name in loader.skipped:
        report(f"{name}: skipped with any settings in it, because it cannot be decrypted; {VAULT_HINT}")
    if not machines:
        hint = f"try: ansible-inventory -i {path} --list"
        raise ClusterError(f"{path} has no hosts", why="Ansible found none", hint=hint, code=Exit.USAGE)
    return machines


def configured_settings() -> dict[str, str]:
    """Return the SSH settings from ansible.cfg and from the environment."""
    connection_loader.get("ssh", class_only=True)  # defines the plugin's options
    found = {
        name: constants.config.get_config_value_and_origin(option, plugin_type="connection", plugin_name="ssh")
        for name, option in OPTIONS.items()
        if option
    }
    return {name: str(value) for name, (value, origin) in found.items() if value and origin != "default"}


def evaluate(variables: Mapping[str, Any], templar: Templar) -> tuple[dict[str, str], dict[str, str]]:
    """Return a host's settings as text, and the error of each variable that cannot be evaluated.

    As in Ansible, an older name such as `ansible_ssh_user` overrides `ansible_user`.
    """
    names = {f"ansible_{prefix}{name}": name for prefix in ("", "ssh_") for name in OPTIONS}
    settings, errors = {}, {}
    for variable, name in (names | {name: name for name in ADDRESS_VARIABLES}).items():
        try:
            if variable in variables and (value := templar.template(variables[variable])):
                settings[name] = str(value).strip()
        except AnsibleError as error:
            is_vault = "vault" in str(error).lower() and "is undefined" not in str(error)
            errors[variable] = f"it cannot be decrypted; {VAULT_HINT}" if is_vault else str(error).splitlines()[0]
    return settings, errors


def unsupported(variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield a note for each connection variable that a topology cannot express."""
    for variable in variables:
        name = str(variable).removeprefix("ansible_")
        if name == variable and name.lower().removeprefix("ansible_") in OPTIONS and "ansible_" in name.lower():
            yield not_carried(name, "Ansible ignores it, too; write it in lower case")
        elif name != variable and name.removeprefix("ssh_") not in OPTIONS:
            reasons = (why for pattern, why in UNSUPPORTED.items() if re.fullmatch(pattern, name))
            if why := next(reasons, ""):
                yield not_carried(variable, why)


def with_settings(machine: ListedMachine, settings: Mapping[str, str], errors: Mapping[str, str]) -> ListedMachine:
    """Return the machine with the settings that `evaluate` found."""
    if error := errors.get("ansible_host") or errors.get("ansible_ssh_host"):
        return replace(machine, left_out=f"`ansible_host` has no value: {error}")
    host, connection = settings.get("host", machine.host), settings.get("connection", "ssh")
    addresses = {name: settings[name] for name in ADDRESS_VARIABLES if name in settings}
    address = next(
        (text for text in (value.partition("/")[0] for value in addresses.values()) if is_ipv4(text)), ""
    )
    machine = replace(machine, host=host, address=address)
    machine = machine.with_notes(*(not_carried(variable, why) for variable, why in errors.items()))
    if addresses and not address:
        machine = machine.with_notes(not_carried(f"`{next(iter(addresses))}`", "it is not an IPv4 address"))
    if not SSH_CONNECTION.fullmatch(connection):
        own = address or host
        if connection.rpartition(".")[2] != "local" or not is_ipv4(own) or own.startswith("127."):
            return replace(machine, left_out=f"its `ansible_connection` is {connection}, and not SSH")
        machine = machine.with_notes(not_carried("ansible_connection=local", "`cluster` always uses SSH"))
    for name, usual in (("become_method", "sudo"), ("become_user", "root")):
        if settings.get(name, usual).rpartition(".")[2] != usual:
            machine = machine.with_notes(not_carried(f"ansible_{name}", "`cluster` becomes root with sudo"))
    return with_ssh_arguments(machine, settings)


def is_ipv4(text: str) -> bool:
    """Return whether the text is an IPv4 address."""
    return is_address(text) and ":" not in text
