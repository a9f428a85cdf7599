"""Close a server's old connections: those that were opened before haproxy was reloaded.

After a reload, the old haproxy processes keep serving their open connections, which can last for days. These
processes can be reached only through the master socket (haproxy's management guide, section 9.4). They reject the
command `shutdown sessions server`, so each session is closed individually.
"""

from collections.abc import Iterable

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh

TIMEOUT_SECONDS = 10  # closing 1400 connections takes about one second
COMMAND = """
ask() { socat -t 2 stdio /run/haproxy-master.sock; }
echo show proc | ask | awk '/^#/ {old = /old workers/} old && $2 == "worker" {print $1}' | while read -r worker; do
    echo "@!$worker show sess" | ask | awk -v to="@!$worker" '
        / be=BACKEND srv=SERVER / {sub(/:/, "", $1); print to, "shutdown session", $1}'
done | { echo prompt; cat; echo quit; } | ask
"""


def close_old_connections(balancers: Iterable[Host], backend: str, server: str) -> None:
    """On these load balancers, close all connections that old haproxy processes have to one backend server."""
    command = COMMAND.replace("BACKEND", backend).replace("SERVER", server)
    ssh.on_all(balancers, lambda host: ssh.run(host, command, timeout=TIMEOUT_SECONDS))
