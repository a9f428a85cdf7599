"""cluster-observe: view the services of the cluster on this node. For operators, through sudo.

  cluster-observe status                     list all services of the cluster on this node
  cluster-observe status SERVICE             show one of them
  cluster-observe logs SERVICE [LINES]       show its last log lines, 100 by default, at most 10000
  cluster-observe backends                   list the servers behind haproxy with their state

This program changes nothing. /etc/cluster/services.json lists the names of the services.
"""

import os
import re
import sys

from cluster_node.access import haproxy
from cluster_node.access.services import Services, Verb, execute, permitted, run
from cluster_node.base.errors import RefusedError

MAX_LINES = 10_000
COLUMNS = ("svname", "status", "weight", "scur", "check_status", "lastchg")


def main() -> int:
    """Execute the command line."""
    if os.geteuid() != 0:
        sys.exit("run it through sudo: sudo cluster-observe")
    return execute(sys.argv[1:], VERBS, __doc__)


def status(services: Services, *names: str) -> int:
    """Show the state of one service, or list all."""
    if len(names) > 1:
        raise RefusedError("name one service, or none")
    if names:
        return run("systemctl", "--no-pager", "--lines=20", "status", f"{permitted(names[0], services)}.service")
    units = [f"{name}.service" for name in sorted(services)]
    return run("systemctl", "--no-pager", "--all", "--plain", "list-units", *units)


def logs(services: Services, name: str, lines: str = "100") -> int:
    """Show the last log lines of a service."""
    if not re.fullmatch(r"[0-9]{1,5}", lines, re.ASCII) or not 1 <= int(lines) <= MAX_LINES:
        raise RefusedError(f"{lines!r} is not a number of lines from 1 to {MAX_LINES}")
    return run("journalctl", "--no-pager", "-o", "short-iso", "-n", lines, "-u", permitted(name, services))


def backends(services: Services) -> int:
    """List the servers behind haproxy."""
    permitted("haproxy", services)
    for row in haproxy.servers():
        print(f"{row['pxname']}/" + "  ".join(f"{row[column] or '-'}" for column in COLUMNS))
    return 0


VERBS: dict[str, Verb] = {"status": status, "logs": logs, "backends": backends}
