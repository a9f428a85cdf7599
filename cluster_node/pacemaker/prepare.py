"""Prepare this member for a change. Usage: prepare STEP JSON

look AGENTS     list the units of these agents that start at boot
change AGENTS   check that the agents exist, and disable those units
links MEMBERS   tell whether Corosync can reload a configuration with these members, and whether it has a quorum
enter MEMBERS   like `links`, but first stop a Corosync that runs alone with its package's configuration
"""

import json
import os
import re
from functools import partial

from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step
from cluster_node.pacemaker.state import OWN_ID, Row, listed_nodes, parse_keys

AGENTS = "/usr/lib/ocf/resource.d"


def prepare(text: str, *, changing: bool) -> Row:
    """Check the agents, and keep their units from starting at boot, which would run them on two nodes."""
    disabled = []
    for agent in json.loads(text):
        kind, *names = agent.split(":")
        if kind == "ocf":
            exists = os.access(os.path.join(AGENTS, *names), os.X_OK)
        else:
            exists = systemctl("show", "--property=LoadState", "--value", names[0]).stdout.strip() == "loaded"
            if systemctl("is-enabled", names[0]).stdout.strip() == "enabled":
                disabled.append(names[0])
        if changing and not exists:
            raise RefusedError(
                f"this node lacks {agent}. Add its package to `system.packages`, or install it with a playbook "
                "that has `before: pacemaker`"
            )
    if changing and disabled:
        run("systemctl", "disable", *disabled)
    return {"disabled": disabled}


def can_reload(keys: dict[str, str], members: list[Row]) -> bool:
    """Return whether Corosync can reload. It cannot take another ID, or another address for a link in use."""
    running = listed_nodes(keys)
    same = all(
        running.get(str(member["id"]), {}).get(f"ring{link}_addr", address) == address
        for member in members
        for link, address in member["addresses"].items()
    )
    return same and keys.get(OWN_ID) in {str(member["id"]) for member in members}


def runs_alone(keys: dict[str, str], members: list[Row]) -> bool:
    """Return whether Corosync runs as a cluster of one node, which is none of these members."""
    running = listed_nodes(keys)
    return len(running) == 1 and not running.keys() & {str(member["id"]) for member in members}


def inspect_corosync(text: str, *, changing: bool) -> Row:
    """Return how Corosync can take a configuration. A cluster of one node is stopped, to start with the others."""
    keys = parse_keys(command_output("corosync-cmapctl", "nodelist.", "runtime.votequorum.", seconds=10))
    members = json.loads(text)
    if (stopped := runs_alone(keys, members)) and changing:
        run("systemctl", "stop", "corosync")
    quorum = re.search(r"(?m)^Quorate:\s+Yes", command_output("corosync-quorumtool", "-s", seconds=10))
    return {"reloadable": can_reload(keys, members), "quorum": bool(quorum), "stopped": stopped}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(
        __doc__,
        {
            "look": partial(prepare, changing=False),
            "change": partial(prepare, changing=True),
            "links": partial(inspect_corosync, changing=False),
            "enter": partial(inspect_corosync, changing=True),
        },
    )
