"""Keep the controller's list of compute nodes equal to the topology and the hardware.

slurmd registers its node only if the controller does not know it. Later changes need these functions.
"""

import re
from collections.abc import Collection
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.slurm.tools import FEATURE_PREFIX, HARDWARE, OWN_PREFIX, Row, call, jobs_on, known_nodes

REGISTER_SECONDS = 120


def registered(name: str) -> Row:
    """Wait until the controller knows a node and hears from it, and return its row."""

    def row() -> Row | None:
        with suppress(RefusedError):
            found = known_nodes(name).get(name)
            return found if found and "NOT_RESPONDING" not in found["state"] else None
        return None

    failure = f"{name} has not registered with Slurm. Next: cluster logs -n {name} -s slurmd"
    return wait_for(row, REGISTER_SECONDS, failure, period=1)


def is_outdated(node: Row, settings: Row, hardware: Row) -> bool:
    """Return whether the controller has another address or other hardware for a node."""
    gpus = sum(map(int, re.findall(r"\bgpu:(\d+)", node["gres"])))
    wanted = (settings["address"], hardware["cpus"], hardware["memory"], len(hardware["gpus"]))
    return (node["address"], node["cpus"], node["real_memory"], gpus) != wanted


def register_again(name: str, node: Row) -> None:
    """Replace the controller's record of an idle node. Somebody else's drain is carried over."""
    call("scontrol", "delete", f"NodeName={name}")
    call("systemctl", "restart", "slurmd", seconds=REGISTER_SECONDS)
    registered(name)
    is_slurms_own = "INVALID_REG" in node["state"] or node["reason_set_by_user"] == "slurm"
    if "DRAIN" in node["state"] and not node["reason"].startswith(OWN_PREFIX) and not is_slurms_own:
        call("scontrol", "update", f"NodeName={name}", "State=DRAIN", f"Reason={node['reason']}")


def update(settings: Row) -> Row:
    """Give the controller this node's hardware and partitions. Return the changes, and what must wait."""
    name, actions, notes = settings["node"], [], []
    node = registered(name)
    others = [feature for feature in node["features"] if not feature.startswith(FEATURE_PREFIX)]
    if is_outdated(node, settings, read_json(HARDWARE)):
        if jobs_on(name):
            notes.append(
                f"Slurm learns of the new hardware when no job runs here. Next: cluster node drain {name}"
            )
        else:
            register_again(name, node)
            node, actions = registered(name), [f"register {name} with its new hardware"]
    features = [*others, *(FEATURE_PREFIX + partition for partition in settings["partitions"])]
    present = {partition for partition in node["partitions"] if FEATURE_PREFIX + partition in node["features"]}
    moved = present ^ {*settings["partitions"]}
    if moved or {*node["features"]} != {*features}:
        text = ",".join(features)
        call("scontrol", "update", f"NodeName={name}", f"AvailableFeatures={text}", f"ActiveFeatures={text}")
        for partition in moved:  # the controller does not look at the features again by itself
            call("scontrol", "update", f"PartitionName={partition}", f"Nodes={FEATURE_PREFIX}{partition}")
        actions.append(f"put {name} into the partitions {', '.join(settings['partitions'])}")
    return {"actions": actions, "notes": notes}


def remove_others(wanted: Collection[str]) -> list[str]:
    """Delete the nodes that have left the topology. Jobs that a dead one still has are requeued."""
    former = [name for name in known_nodes() if name not in wanted]
    for name in former:
        call("scontrol", "update", f"NodeName={name}", "State=DOWN", f"Reason={OWN_PREFIX}removed")
        call("scontrol", "delete", f"NodeName={name}")
    return [f"remove {name} from Slurm" for name in former]


def waiting_for(name: str) -> str:
    """Return the jobs for which a drain waits; empty if there are none."""
    jobs = sorted(jobs_on(name))
    shown = ", ".join([*jobs[:5], *([f"{len(jobs) - 5} more"] if jobs[5:] else [])])
    return f"waiting for the end of job{'s' * (len(jobs) > 1)} {shown}" if jobs else ""
