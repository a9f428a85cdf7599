"""Find out what the arguments of an ssh command mean, by asking ssh (option -G). No connection is made."""

import getopt
import os
import re
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from cluster_cli.operations.machine_lists.machine import quoted
from cluster_cli.operations.machine_lists.notes import not_carried

OPTIONS = "46AaCfGgKkMNnqsTtVvXxYyB:b:c:D:E:e:F:I:i:J:L:l:m:O:o:P:p:Q:R:S:W:w:"  # ssh(1)
HOST = re.compile(r"\w[\w.:%-]*|:[0-9A-Fa-f:.]+", re.ASCII)
CARRIED = {"host", "hostname", "user", "port", "identityfile", "identitiesonly", "proxyjump", "proxycommand"}
# These settings do not affect whether a login succeeds.
HARMLESS = {"compression", "controlmaster", "controlpath", "controlpersist", "loglevel", "batchmode", "requesttty"}
HOST_KEY_CHECK = {"stricthostkeychecking", "userknownhostsfile", "globalknownhostsfile"}
DERIVED = {"updatehostkeys"}  # ssh changes its default together with UserKnownHostsFile
Settings = Mapping[str, Sequence[str]]
Options = list[tuple[str, str]]


class UnusableError(Exception):
    """SSH arguments cannot be carried over. The message says why."""


def split_arguments(arguments: Sequence[str]) -> tuple[Options, list[str]]:
    """Return the leading options of an ssh command with their values, and the remaining arguments."""
    try:
        return getopt.getopt(list(arguments), OPTIONS)
    except getopt.GetoptError as error:
        raise UnusableError(f"ssh does not accept them: {error}") from error


def option_value(options: Options, flag: str, name: str = "") -> str:
    """Return the first value that is given with `flag`, or with -o and the setting `name`; "" if there is none."""
    for option, value in options:
        if option == flag:
            return value
        if name and option == "-o" and (match := re.fullmatch(rf'\s*{name}[\s=]+"?(.*?)"?', value, re.IGNORECASE)):
            return match[1]
    return ""


@cache
def resolve(host: str, *options: tuple[str, str]) -> Settings:
    """Return the values of each setting that ssh would use."""
    if not HOST.fullmatch(host):
        raise UnusableError(f"{host[:60]} is not a host name")
    words = [word for option in options for word in login_words(*option)]
    try:
        done = subprocess.run(
            ["ssh", "-G", *words, "--", host],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=30,
            check=False,
        )
    except (OSError, ValueError, subprocess.TimeoutExpired) as error:
        raise UnusableError(f"ssh cannot be asked about them ({type(error).__name__})") from error
    if done.returncode:
        raise UnusableError(f"ssh does not accept them: {'; '.join(done.stderr.strip().splitlines()[-2:])}")
    settings: dict[str, list[str]] = {}
    for name, _, value in (line.partition(" ") for line in done.stdout.splitlines()):
        settings.setdefault(name, []).append(value)
    return settings


def login_words(flag: str, value: str) -> list[str]:
    """Return an option as arguments for `ssh -G`, or none if the option does not belong to the login."""
    if flag == "-i":  # with -i, ssh would expand ~, and omit a file that does not exist
        return ["-o", f"IdentityFile={quoted(value)}"]
    if flag in ("-E", "-O", "-Q", "-V", "-W", "-v"):
        return []
    value = os.path.expanduser(value) if flag == "-F" else value  # noqa: PTH111 (Path raises for an unknown user)
    return [flag, value] if value else [flag]


def own_keys(settings: Settings, usual: Settings) -> list[str]:
    """Return the key files in `settings` that ssh would not use anyway."""
    return [key for key in settings.get("identityfile", ()) if key not in usual.get("identityfile", ())]


def other_settings(settings: Settings, usual: Settings, options: Options, whose: str = "") -> Iterator[str]:
    """Yield a note for each setting that differs from `usual`, and for which a topology has no field."""
    written = {word.lower(): word for _, value in options for word in re.findall(r"^\s*(\w+)", value)}
    for name in sorted({*settings, *usual} - CARRIED - HARMLESS - DERIVED):
        if settings.get(name) != usual.get(name):
            why = "host keys are always checked" if name in HOST_KEY_CHECK else "set it in ~/.ssh/config if needed"
            yield not_carried(f"the SSH option {written.get(name, name)}{whose}", why)
