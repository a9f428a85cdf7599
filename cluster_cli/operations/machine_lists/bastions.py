"""Convert the ProxyJump or ProxyCommand of a machine to a chain of jump hosts, and find their key."""

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import PurePath

from cluster_cli.contract.jump_hosts import JumpHop, jump_hops
from cluster_cli.operations.machine_lists.notes import not_carried
from cluster_cli.operations.machine_lists.ssh_command import (
    Options,
    Settings,
    UnusableError,
    option_value,
    other_settings,
    own_keys,
    resolve,
    split_arguments,
)

MAX_HOPS = 5  # as in `ssh.jump`
# The commands with which a jump host connects to the next machine, as -W does.
RELAY = re.compile(
    r"(exec )?(\S*/)?((nc|ncat|netcat)(\.\w+)?( -[wq] ?\w+| -[4Nnv])* %h (%p|22)|socat (-|stdio) tcp4?:%h:%p)"
    r"( 2> ?/dev/null)?",
    re.IGNORECASE,
)


@dataclass(frozen=True)
class Bastion:
    """A jump host, with the key files that are set for it, and notes on its other settings."""

    hop: JumpHop
    keys: tuple[str, ...]
    notes: tuple[str, ...]


def jump_settings(settings: Settings, options: Options) -> tuple[str, str, list[str]]:
    """Return `ssh.jump` and `ssh.jump_key` for a machine, and notes on what these two do not express."""
    try:
        chain = list(bastions(settings, options, MAX_HOPS))
    except UnusableError as error:
        setting = "ProxyJump" if "proxyjump" in settings else "ProxyCommand"
        return "", "", [not_carried(setting, f"{error}; set `ssh.jump`, or set it in ~/.ssh/config")]
    notes = [note for bastion in chain for note in bastion.notes]
    keys = {bastion.keys for bastion in chain}
    key = chain[0].keys[0] if len(keys) == 1 and len(chain[0].keys) == 1 else ""
    for bastion in () if key else chain:
        why = "`ssh.jump_key` is one key for all jump hosts; set it in ~/.ssh/config"
        notes += [not_carried(f"the key {name} of the jump host {bastion.hop.host}", why) for name in bastion.keys]
    return ",".join(str(bastion.hop) for bastion in chain), key, notes


def bastions(settings: Settings, options: Options, room: int) -> Iterator[Bastion]:
    """Yield the jump hosts of a connection, from the first to the last. At most `room` are accepted."""
    if "proxyjump" in settings:
        config = [(flag, value) for flag, value in options if flag == "-F"]  # the only option that ssh passes on
        hops = [(hop, config) for hop in jump_hops(settings["proxyjump"][0])]
    else:
        hops = [parse_proxy_command(command) for command in settings.get("proxycommand", ())]
    if len(hops) > room:
        raise UnusableError(f"it passes more than {MAX_HOPS} jump hosts")
    for index, (hop, hop_options) in enumerate(hops):
        own = resolve(hop.host, *hop_options)
        # Keep a name that the user's own configuration knows, because ssh reads that for jump hosts.
        host = hop.host if own["hostname"] == resolve(hop.host)["hostname"] else own["hostname"][0]
        usual = resolve(host)
        if index == 0 and has_own_proxy(own, usual):
            yield from bastions(own, hop_options, room - len(hops))
        user, port = (own[name][0] if own[name] != usual[name] else "" for name in ("user", "port"))
        notes = other_settings(own, usual, hop_options, f" of the jump host {host}")
        yield Bastion(JumpHop(host, hop.user or user, hop.port or port), (*own_keys(own, usual),), (*notes,))


def has_own_proxy(settings: Settings, usual: Settings) -> bool:
    """Return whether a connection has a proxy that ssh would not use anyway."""
    return any(name in settings and settings[name] != usual.get(name) for name in ("proxyjump", "proxycommand"))


def parse_proxy_command(command: str) -> tuple[JumpHop, Options]:
    """Return the jump host of a ProxyCommand, and the options of its ssh. Raises UnusableError if it has none."""
    try:
        program, *arguments = shlex.split(command.removeprefix("exec ").replace("%%", "%"))
    except ValueError as error:
        raise UnusableError("it is not a complete command") from error
    if PurePath(program).name != "ssh":  # do not show the arguments, which may hold a password
        raise UnusableError(f"it runs {program.partition('=')[0]}, and not ssh")
    options, (destination, *rest) = first_part(arguments)
    further_options, relay = split_arguments(rest)
    options += further_options
    target = option_value(options, "-W")
    if not re.fullmatch(r"\[?%h\]?:(%p|22)", target) and (target or not RELAY.fullmatch(" ".join(relay))):
        raise UnusableError("it does more than to forward the connection to the machine's SSH port")
    hop = jump_hops(destination)[0]
    user, port = option_value(options, "-l", "User") or hop.user, option_value(options, "-p", "Port") or hop.port
    return replace(hop, user=user, port=port), options


def first_part(arguments: list[str]) -> tuple[Options, list[str]]:
    """Return the options before the destination of an ssh command, and the arguments from there on."""
    options, rest = split_arguments(arguments)
    if not rest or not rest[0]:
        raise UnusableError("it names no jump host")
    return options, rest
