"""Start a fault on a node, as a systemd unit with a time limit. So the fault ends even if the drill is killed."""

import json
import time
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import UNPACK, files_of
from cluster_cli.contract.host import Host
from cluster_cli.lab.workspace_lab import lab_of
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.fault import NO_POWER, Victim
from cluster_node.drill.fault import REFUSED


class FaultError(ClusterError):
    """A fault that could not be injected, or was injected only in part."""


class ImpossibleError(FaultError):
    """A fault that cannot be injected on this node."""


SPARE_SECONDS = 5  # systemd stops the unit this long after the planned end, if the program still runs
# A Python program for the node. It starts the fault as a systemd unit, and prints how many seconds ago the fault
# began.
START = (
    UNPACK
    + """
import json, shutil, subprocess, time
given = json.loads({given!r})
os.umask(0o077)
folder, unit = "/run/cluster-drill", "cluster-drill"
if subprocess.run(["systemctl", "is-active", "--quiet", unit]).returncode == 0:
    raise SystemExit("another fault is active on this node")
if os.path.exists(folder + "/request.json"):
    raise SystemExit("an earlier fault has not ended on this node")
shutil.rmtree(folder, ignore_errors=True)
unpack(given["files"], folder + "/program")
with open(folder + "/request.json", "w", encoding="utf-8") as file:
    json.dump(given["request"], file)
program = "/usr/bin/python3 -IB " + folder + "/program "
subprocess.run(
    ["systemd-run", "--quiet", "--collect", "--unit=" + unit, "--description=A drill of cluster",
     "--property=RuntimeMaxSec=%d" % given["limit"], "--property=ExecStopPost=" + program + "end",
     *(program + "begin").split()],
    check=True,
)
rounds = 0
while not os.path.exists(folder + "/begun"):
    rounds += 1  # ask systemd only once a second, because that slows down a small machine
    if rounds % 20 == 0 and subprocess.run(["systemctl", "is-active", "--quiet", unit]).returncode:
        said = subprocess.run(["journalctl", "-q", "-o", "cat", "-t", "python3", "-n", "1", "-u", unit],
                              capture_output=True, text=True).stdout
        raise SystemExit(said.strip() or "the fault could not be started")
    time.sleep(0.05)
print(time.time() - float(open(folder + "/begun").read()))
"""
)


def cut_power(victim: Victim) -> float:
    """Kill the container of a lab node, as in a power failure, and return the Unix time of the kill."""
    began = time.time()
    lab_of(victim.workspace).kill(victim.host.name)
    return began


def login_path(host: Host) -> dict[str, Any]:
    """Return the endpoints of this machine's SSH connection to a node, as the node sees them.

    The values come from $SSH_CONNECTION, which is read without sudo because sudo removes it. The keys are:

        control: The address of this machine, the SSH client.
        own: The address of the node to which the client is connected.
        ssh_port: The port of the node's SSH server.
    """
    answer = ssh.run(host, "echo $SSH_CONNECTION", sudo=False)
    words = answer.out.split()
    if len(words) != 4:
        hint = f"see: cluster ssh {host.name}"
        raise FaultError("the node did not answer", where=host.name, why=answer.err.strip(), hint=hint)
    return {"control": words[0], "own": words[2], "ssh_port": int(words[3])}


def start(victim: Victim, request: Mapping[str, Any], seconds: float) -> float:
    """Start a fault that lasts for `seconds`. Return the Unix time at which it began.

    Raises ImpossibleError if this fault cannot be injected on the node, and FaultError if something else failed.
    """
    known = {"seconds": seconds, "lab": victim.workspace.topology.is_lab, **login_path(victim.host)}
    given = {"files": files_of("drill.fault"), "request": {**request, **known}, "limit": seconds + SPARE_SECONDS}
    program = START.format(given=json.dumps(given))
    asked = time.time()
    answer = ssh.run(victim.host, "exec python3 -I -", stdin=program, timeout=30)
    if request["fault"] == NO_POWER and not answer.reached:
        return asked  # the node went down, which ended the connection
    if answer.rc:
        why = answer.err.strip().split("\n")[-1] or f"exit code {answer.rc}"
        kind = ImpossibleError if why.startswith(REFUSED) else FaultError
        raise kind(
            "the fault could not be injected",
            where=victim.host.name,
            why=why.removeprefix(REFUSED),
            hint="cluster status; then run the drill again",
        )
    return max(asked, time.time() - float(answer.out))
