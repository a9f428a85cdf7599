"""Observe and steer Pacemaker on this node. Usage: pacemaker STEP

  status            report this node's view of the cluster
  metrics FILE      write that view to a file for the node exporter
  joined            fail unless this node is a member with quorum
  rejoined          like `joined`, but succeed if Pacemaker is not meant to run yet
  carries           fail unless a resource that runs on only one node runs here
  move GROUP NODE   move a group, and wait until it runs

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from xml.etree import ElementTree as ET

from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step
from cluster_node.pacemaker import cib, merge, metrics
from cluster_node.pacemaker.state import MEMBER_STATES, SECONDS, cluster_state, failure_text, full_state


def own_name() -> str:
    """Return this node's name in the cluster; empty if Pacemaker does not answer."""
    return command_output("crm_node", "--name", seconds=SECONDS).strip()


def check_joined() -> None:
    """Raise RefusedError unless this node is a member with quorum."""
    if not (state := cluster_state()):
        raise RefusedError("Pacemaker does not answer")
    if not state["quorum"]:
        raise RefusedError("this node has no quorum: it reaches too few other members")
    if (own := state["nodes"].get(own_name())) not in MEMBER_STATES:
        raise RefusedError(f"this node is {own or 'not a member'}")


def check_rejoined() -> None:
    """Raise RefusedError if Pacemaker runs or is about to, but is not yet a member."""
    values = systemctl("show", "--property=ActiveState,Job", "pacemaker").stdout.split()
    if set(values) - {"ActiveState=inactive", "ActiveState=failed", "Job="}:
        check_joined()


def check_carries() -> None:
    """Raise RefusedError unless stopping this node would move a resource."""
    name, rows = own_name(), cluster_state().get("resources", {}).values()
    if not any(
        name in row["promoted" if row["kind"] == "clone" else "active"]
        for row in rows
        if row["kind"] != "fence device"
    ):
        raise RefusedError("no resource runs only here")


def move(group: str, node: str) -> None:
    """Move a group with a constraint that is removed again. If this is interrupted, `cluster up` removes it."""
    key = f"{merge.PREFIX}move.{group}"
    text = ET.tostring(ET.Element("rsc_location", id=key, rsc=group, node=node, score="INFINITY"), "unicode")
    run("cibadmin", "--modify", "--allow-create", "--scope=constraints", "--xml-text", text)
    try:
        state = cib.settle()
    finally:
        run("cibadmin", "--delete", "--xml-text", text)
    if state["resources"][group]["nodes"] != [node]:
        reasons = (failure_text(row) for row in state["failures"] if row["node"] == node)
        raise RefusedError("; ".join(reasons) or f"a constraint keeps {group} away from {node}")
    if (places := cib.settle()["resources"][group]["nodes"]) != [node]:
        raise RefusedError(f"it went back to {', '.join(places)}, because a constraint outweighs its stickiness")


def main() -> None:
    """Execute the step that the command line names."""
    run_step(
        __doc__,
        {
            "status": full_state,
            "metrics": lambda path: metrics.write(path, full_state(), own_name()),
            "joined": check_joined,
            "rejoined": check_rejoined,
            "carries": check_carries,
            "move": move,
        },
    )
