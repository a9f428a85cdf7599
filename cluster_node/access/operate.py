"""cluster-operate: restart, reload and drain the cluster's services on this node. Operators run it through sudo.

  cluster-operate reload SERVICE             reload the configuration without interrupting clients
  cluster-operate restart SERVICE            stop and start the service
  cluster-operate drain BACKEND/SERVER       send no new clients to a server, until you run `ready` for it or
                                             reload haproxy
  cluster-operate ready BACKEND/SERVER       send clients to the server again

If a service's configuration is invalid, the service is not touched. Each call is written to the system log, with
the operator's name. /etc/cluster/services.json lists the names of the services.
"""

import os
import sys
import syslog
from collections.abc import Sequence
from functools import partial

from cluster_node.access import haproxy
from cluster_node.access.services import Services, execute, run, validate_service
from cluster_node.base.errors import RefusedError


def main() -> int:
    """Execute the command line, and log it."""
    if os.geteuid() != 0:
        sys.exit("this program needs root; run: sudo cluster-operate")
    exit_code = execute(sys.argv[1:], VERBS, __doc__)
    log_command(sys.argv[1:], exit_code)
    return exit_code


def restart_or_reload(action: str, services: Services, name: str) -> int:
    """Check the configuration of a service, then restart or reload it."""
    unit = validate_service(name, services)
    if services[unit] and run(*services[unit]) != 0:
        raise RefusedError(f"the configuration of {unit} is invalid; the service was not touched")
    return run("systemctl", "--no-ask-password", action, f"{unit}.service")


def set_state(state: str, services: Services, server: str) -> int:
    """Set the state of a backend server in haproxy. `server` has the format "BACKEND/SERVER"."""
    validate_service("haproxy", services)
    servers = {f"{row['pxname']}/{row['svname']}" for row in haproxy.list_servers()}
    if server not in servers:
        raise RefusedError(f"haproxy has no server {server!r}; choose from {', '.join(sorted(servers))}")
    if reply := haproxy.send_command(f"set server {server} state {state}").strip():
        raise RefusedError(f"haproxy answered: {reply}")
    return 0


def log_command(args: Sequence[str], exit_code: int) -> None:
    """Log the operator's command and its exit code to syslog, with the facility `authpriv`."""
    operator = os.environ.get("SUDO_USER", "root")
    command = "".join(char if char.isprintable() else "?" for char in " ".join(args))[:200]
    syslog.openlog("cluster-operate", syslog.LOG_PID, syslog.LOG_AUTHPRIV)
    syslog.syslog(syslog.LOG_NOTICE, f"{operator}: {command}: exit {exit_code}")


VERBS = {
    "reload": partial(restart_or_reload, "reload"),
    "restart": partial(restart_or_reload, "restart"),
    "drain": partial(set_state, "drain"),
    "ready": partial(set_state, "ready"),
}
