"""Derive a machine's SSH settings from the arguments that Ansible would give to ssh."""

import getpass
import shlex
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from cluster_cli.operations.machine_lists.bastions import has_own_proxy, jump_settings
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import not_carried
from cluster_cli.operations.machine_lists.ssh_command import (
    Options,
    UnusableError,
    option_value,
    other_settings,
    own_keys,
    resolve,
    split_arguments,
)

ARGUMENTS = ("args", "common_args", "extra_args")
ANY_HOST = "host.invalid"


def with_ssh_arguments(machine: ListedMachine, settings: Mapping[str, str]) -> ListedMachine:
    """Return the machine with its SSH settings, and with notes on those that a topology cannot express.

    Args:
        settings: The values of the host's variables, by their names without `ansible_` or `ansible_ssh_`.
    """
    options: dict[str, Options] = {}
    for name in ARGUMENTS:
        try:
            options[name] = options_in(settings.get(name, ""))
        except UnusableError as error:
            options[name], machine = [], machine.with_notes(not_carried(f"ansible_ssh_{name}", str(error)))
    extra = [option for name in ARGUMENTS for option in options[name]]
    # Ansible puts its variables between `ssh_args` and the other arguments, and ssh uses the first value.
    user = option_value(options["args"], "-l", "User") or settings.get("user") or option_value(extra, "-l", "User")
    port = option_value(options["args"], "-p", "Port") or settings.get("port") or option_value(extra, "-p", "Port")
    if port and not (port.isdecimal() and len(port) <= 5 and 0 < int(port) <= 65535):
        port, machine = "", machine.with_notes(not_carried(f"the port {port[:20]}", "it is not a port number"))
    machine = replace(
        machine, user=user, port=int(port) if port else None, key=settings.get("private_key_file", "")
    )
    try:
        return with_resolved_settings(machine, extra)
    except UnusableError as error:
        return machine.with_notes(not_carried("the list of SSH arguments", str(error)))


def options_in(text: str) -> Options:
    """Return the options in the value of a variable. Raises UnusableError if it holds anything else."""
    try:
        options, rest = split_arguments(shlex.split(text))
    except ValueError as error:
        raise UnusableError("a quote is not closed") from error
    if rest:
        raise UnusableError("it has words that are not options of ssh; check its quotes")
    return options


def with_resolved_settings(machine: ListedMachine, options: Options) -> ListedMachine:
    """Return the machine with the settings that ssh takes from these options and from its configuration files."""
    # Without a configuration file, the settings are the same for every host, so one call of ssh serves them all.
    has_config = option_value(options, "-F") or Path(f"~{getpass.getuser()}/.ssh/config").expanduser().exists()
    own = resolve(machine.host if has_config else ANY_HOST, *options)
    name = own["hostname"][0]
    usual = resolve(name)
    jump, jump_key, notes = jump_settings(own, options) if has_own_proxy(own, usual) else ("", "", [])
    key, *further_keys = dict.fromkeys(filter(None, [machine.key, *own_keys(own, usual)])) or [""]
    notes += [not_carried(f"the key {other}", "a node has only one `ssh.key`") for other in further_keys]
    notes += other_settings(own, usual, options)
    return replace(
        machine.with_notes(*notes),
        host=machine.host if name in (ANY_HOST, machine.host.lower()) else name,
        user=machine.user or (own["user"][0] if own["user"][0] != getpass.getuser() else ""),
        port=machine.port or (int(own["port"][0]) if own["port"][0] != "22" else None),
        key=key,
        jump=jump,
        jump_key=jump_key,
    )
