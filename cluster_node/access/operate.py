"""cluster-operate: restart, reload and drain services of the cluster on this node. For operators, through sudo.

  cluster-operate reload SERVICE             load the configuration, without an interruption for clients
  cluster-operate restart SERVICE            stop and start the service
  cluster-operate drain BACKEND/SERVER       send no new clients to a server, until `ready` or a reload of haproxy
  cluster-operate ready BACKEND/SERVER       send clients to the server again

If a configuration is invalid, the service is not touched. Each call is written to the system's log, with the
name of the operator. /etc/cluster/services.json has the names of the services.
"""

import os
import sys
import syslog
from collections.abc import Sequence
from functools import partial

from cluster_node.access import haproxy
from cluster_node.access.services import Services, execute, permitted, run
from cluster_node.base.errors import RefusedError


def main() -> int:
    """Execute the command line, and log it."""
    if os.geteuid() != 0:
        sys.exit("run it through sudo: sudo cluster-operate")
    code = execute(sys.argv[1:], VERBS, __doc__)
    log(sys.argv[1:], code)
    return code


def change(action: str, services: Services, name: str) -> int:
    """Check the configuration of a service, then restart or reload it."""
    unit = permitted(name, services)
    if services[unit] and run(*services[unit]) != 0:
        raise RefusedError(f"the configuration of {unit} is invalid; the service was not touched")
    return run("systemctl", "--no-ask-password", action, f"{unit}.service")


def set_state(state: str, services: Services, server: str) -> int:
    """Set the state of a backend server in haproxy. `server` has the format "BACKEND/SERVER"."""
    permitted("haproxy", services)
    servers = {f"{row['pxname']}/{row['svname']}" for row in haproxy.servers()}
    if server not in servers:
        raise RefusedError(f"haproxy has no server {server!r}; there are {', '.join(sorted(servers))}")
    if answer := haproxy.ask(f"set server {server} state {state}").strip():
        raise RefusedError(f"haproxy answered: {answer}")
    return 0


def log(words: Sequence[str], code: int) -> None:
    """Log the operator's command and its exit code to syslog, with the facility `authpriv`."""
    operator = os.environ.get("SUDO_USER", "root")
    command = "".join(letter if letter.isprintable() else "?" for letter in " ".join(words))[:200]
    syslog.openlog("cluster-operate", syslog.LOG_PID, syslog.LOG_AUTHPRIV)
    syslog.syslog(syslog.LOG_NOTICE, f"{operator}: {command}: exit {code}")


VERBS = {
    "reload": partial(change, "reload"),
    "restart": partial(change, "restart"),
    "drain": partial(set_state, "drain"),
    "ready": partial(set_state, "ready"),
}
