"""cluster-observe: view the cluster's services on this node. Operators run this program through sudo.

  cluster-observe status                     list all the cluster's services on this node
  cluster-observe status SERVICE             show the state of one service
  cluster-observe logs SERVICE [LINES]       show a service's last log lines (default 100, at most 10000)
  cluster-observe backends                   list the servers behind haproxy with their state

This program changes nothing. /etc/cluster/services.json lists the names of the services.
"""

import os
import re
import sys

from cluster_node.access import haproxy
from cluster_node.access.services import Services, Verb, execute, run, validate_service
from cluster_node.base.errors import RefusedError

MAX_LINES = 10_000
COLUMNS = ("svname", "status", "weight", "scur", "check_status", "lastchg")


def main() -> int:
    """Execute the command line."""
    if os.geteuid() != 0:
        sys.exit("this program needs root; run: sudo cluster-observe")
    return execute(sys.argv[1:], VERBS, __doc__)


def show_status(services: Services, *names: str) -> int:
    """Show the state of one service, or list all services."""
    if len(names) > 1:
        raise RefusedError("`status` accepts at most one service")
    if names:
        return run(
            "systemctl", "--no-pager", "--lines=20", "status", f"{validate_service(names[0], services)}.service"
        )
    units = [f"{name}.service" for name in sorted(services)]
    return run("systemctl", "--no-pager", "--all", "--plain", "list-units", *units)


def show_logs(services: Services, name: str, lines: str = "100") -> int:
    """Show the last log lines of a service."""
    if not re.fullmatch(r"[0-9]{1,5}", lines, re.ASCII) or not 1 <= int(lines) <= MAX_LINES:
        raise RefusedError(f"the number of lines must be between 1 and {MAX_LINES}, not {lines!r}")
    return run("journalctl", "--no-pager", "-o", "short-iso", "-n", lines, "-u", validate_service(name, services))


def list_backends(services: Services) -> int:
    """List the servers behind haproxy."""
    validate_service("haproxy", services)
    for row in haproxy.list_servers():
        print(f"{row['pxname']}/" + "  ".join(f"{row[column] or '-'}" for column in COLUMNS))
    return 0


VERBS: dict[str, Verb] = {"status": show_status, "logs": show_logs, "backends": list_backends}
