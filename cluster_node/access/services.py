"""List the services that operators may view and change, and run the operators' commands."""

import inspect
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/services.json"
CLEAN = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8", "SYSTEMD_PAGER": "", "TERM": "dumb"}
USAGE = 2  # exit code

Services = Mapping[str, Sequence[str]]  # maps a unit name to the command that checks its configuration
Verb = Callable[..., int]  # takes the services and words of the command line, returns an exit code


def services_on_node() -> Services:
    """Return the services of the cluster on this node."""
    return {row["name"]: row["check"] for row in read_json(SETTINGS_FILE)["services"]}


def permitted(name: str, services: Services) -> str:
    """Return the name if it is a service of the cluster on this node. Otherwise raise RefusedError."""
    if name not in services:
        raise RefusedError(
            f"{name!r} is not a cluster service on this node; choose from {', '.join(sorted(services))}"
        )
    return name


def run(*words: str) -> int:
    """Run a program with a clean environment and without input. Return its exit code."""
    sys.stdout.flush()
    return subprocess.run(words, env=CLEAN, stdin=subprocess.DEVNULL, cwd="/", check=False).returncode


def execute(words: Sequence[str], verbs: Mapping[str, Verb], usage: str) -> int:
    """Run the verb that the arguments name. Return its exit code, or 2 if it is refused."""
    if not words or words[0] not in verbs:
        print(usage, file=sys.stderr)
        return USAGE
    verb, services = verbs[words[0]], services_on_node()
    try:
        inspect.signature(verb).bind(services, *words[1:])
    except TypeError:  # a word is missing, or there are too many
        print(usage, file=sys.stderr)
        return USAGE
    try:
        return verb(services, *words[1:])
    except RefusedError as error:
        print(f"refused: {error}", file=sys.stderr)
        return USAGE
