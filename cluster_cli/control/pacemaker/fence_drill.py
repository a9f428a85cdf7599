"""The fault `fence`: a fence device resets a member. The drill passes if that member, and no other, restarts."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from shlex import join

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.control.faults import Fault, FaultError, Victim
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.services.pacemaker.fence_devices import fencing_of, sbd_seconds
from cluster_cli.services.pacemaker.fence_drills import FAULT, proofs

PROGRAM = ("python3", "-IB", "/usr/local/lib/cluster/fencing")
FENCE_SECONDS = 600
# A container has the boot ID of its host, so the start time of the first process is added.
BOOT_MARK = "cat /proc/sys/kernel/random/boot_id; cut -d ' ' -f 22 /proc/1/stat"
# If the watchdog does not reset the node, a timer lets sbd continue.
STARVE_WATCHDOG = "pid=$(cat /run/sbd.pid) && systemd-run -q --on-active={} kill -CONT $pid && kill -STOP $pid"


def boot_marks(workspace: Workspace) -> dict[str, str]:
    """Return a text for each member that changes when it boots. Members that do not answer are missing."""
    hosts = map(workspace.host, fencing_of(workspace.topology)[0])
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, BOOT_MARK))
    return {node: reply.out for node, reply in replies.items() if reply.rc == 0}


def fence(victim: Victim) -> float:
    """Reset the node, and return the Unix time at which that began. Raises FaultError if the device fails."""
    workspace, node = victim.workspace, victim.host.name
    proof, running = proofs(workspace.topology)[victim.target.name], boot_marks(workspace)
    peer = next((name for name in running if name != node), None)
    if node not in running or not peer:
        reason = "it and one other member must answer"
        raise FaultError("the node was not fenced", where=node, why=reason, hint="see: cluster status")
    began = time.time()
    if proof.way == "watchdog":
        starve_watchdog(victim, running[node])
        return began
    if proof.way == "pacemaker":
        command = join(["stonith_admin", "--reboot", node, "--timeout", "120"])
    else:  # as a unit, so that an interrupted drill does not leave the node off
        command = join(["systemd-run", "-q", "--collect", "--wait", "--pipe", *PROGRAM, node, *proof.devices])
    if (reply := ssh.run(workspace.host(peer), command, timeout=FENCE_SECONDS)).rc:
        reason = (reply.err or reply.out).strip().split("\n")[-1]
        raise FaultError(f"{peer} could not fence the node", where=node, why=reason, hint="see: cluster verify")
    return began


def starve_watchdog(victim: Victim, mark: str) -> None:
    """Stop sbd, and wait until the node is reset. Raises FaultError if it keeps running."""
    sbd = fencing_of(victim.workspace.topology)[1].sbd
    assert sbd
    seconds = 2 * sbd_seconds(sbd)  # after this time, the other members would count on the reset
    if (reply := ssh.run(victim.host, STARVE_WATCHDOG.format(seconds + 30))).rc and reply.reached:
        raise FaultError("sbd could not be stopped", where=victim.host.name, why=reply.err.strip())
    time.sleep(seconds)
    if ssh.run(victim.host, BOOT_MARK, timeout=10).out == mark:
        raise FaultError(
            f"the watchdog has not reset the node within {seconds} s",
            where=victim.host.name,
            why="the other members would start its resources while it still runs",
            hint="use another watchdog; `sbd query-watchdog` lists them",
        )


@contextmanager
def checking(run: Run, target: DrillTarget, _stage: str) -> Iterator[list[str]]:
    """Yield a list that gets, after the drill, a reason for each member that restarted, or failed to, wrongly."""
    reasons: list[str] = []
    before = boot_marks(run.workspace)
    yield reasons
    after = boot_marks(run.workspace)
    for node, mark in before.items():
        if node in target.nodes and after.get(node) == mark:
            reasons.append(f"{node} has not lost power, although its fence device reported success")
        elif node not in target.nodes and after.get(node, mark) != mark:
            reasons.append(f"{node} has restarted too: the device of {target.nodes[0]} may switch the wrong node")


FAULTS = (Fault(FAULT, "{node} is fenced, and starts again", lambda _: {}, inject=fence),)
