"""List the services that operators may view and change, and run the operators' commands."""

import inspect
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/services.json"
CLEAN_ENV = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8", "SYSTEMD_PAGER": "", "TERM": "dumb"}
EXIT_USAGE = 2  # exit code for an invalid or refused command

Services = Mapping[str, Sequence[str]]  # maps a unit name to the command that checks its configuration
Verb = Callable[..., int]  # receives the services and the command-line arguments, and returns an exit code


def services_on_node() -> Services:
    """Return the cluster's services on this node."""
    return {row["name"]: row["check"] for row in read_json(SETTINGS_FILE)["services"]}


def validate_service(name: str, services: Services) -> str:
    """Return `name` if it is one of the cluster's services on this node. Otherwise raise RefusedError."""
    if name not in services:
        raise RefusedError(
            f"{name!r} is not a cluster service on this node; choose from {', '.join(sorted(services))}"
        )
    return name


def run(*args: str) -> int:
    """Run a program with a clean environment and without input. Return its exit code."""
    sys.stdout.flush()
    return subprocess.run(args, env=CLEAN_ENV, stdin=subprocess.DEVNULL, cwd="/", check=False).returncode


def execute(args: Sequence[str], verbs: Mapping[str, Verb], usage: str) -> int:
    """Run the subcommand that `args[0]` names. Return its exit code, or 2 if it is invalid or refused."""
    if not args or args[0] not in verbs:
        print(usage, file=sys.stderr)
        return EXIT_USAGE
    verb, services = verbs[args[0]], services_on_node()
    try:
        inspect.signature(verb).bind(services, *args[1:])
    except TypeError:  # there are too few or too many arguments
        print(usage, file=sys.stderr)
        return EXIT_USAGE
    try:
        return verb(services, *args[1:])
    except RefusedError as error:
        print(f"refused: {error}", file=sys.stderr)
        return EXIT_USAGE
