"""Insert the user's playbooks as stages between the built-in stages."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import LAB, ROLES, STAGES, Stage
from cluster_cli.topology.files import exists, resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import hosts_of
from cluster_cli.topology.problems import Problem, did_you_mean, similar

STAGE_NAMES = tuple(stage.name for stage in STAGES)
TAKEN = {LAB, "contact", "existing", "own", "verify", "remove", "all", *STAGE_NAMES, *ROLES}


def all_stages(topology: Topology, path: Path) -> tuple[Stage, ...]:
    """Return the stages of the cluster with the user's playbooks between them.

    The stage of a playbook has one role, with the same name as the stage. No node has this role in the inventory
    until `with_playbooks` adds it.

    Args:
        path: The path of the topology file.
    """
    own = {
        name: Stage(name, f"Run {each.file}", (name,), file=resolve_path(path, each.file).absolute())
        for name, each in topology.playbooks.items()
    }
    places = {name: (each.before, each.after) for name, each in topology.playbooks.items()}
    found: list[Stage] = []
    for stage in STAGES:
        found += [own[name] for name, (before, _) in places.items() if before == stage.name]
        found.append(stage)
        found += [own[name] for name, (_, after) in places.items() if after == stage.name]
    return (*found, *(own[name] for name, place in places.items() if place == (None, None)))


def with_playbooks(inventory: Inventory, topology: Topology) -> Inventory:
    """Return the inventory with one role per playbook, assigned to the nodes that the playbook is allowed on."""

    def own(node: str) -> tuple[str, ...]:
        return tuple(name for name, each in topology.playbooks.items() if not each.nodes or node in each.nodes)

    hosts = (replace(host, groups=(*host.groups, *own(host.name))) for host in inventory.hosts)
    return replace(inventory, hosts=tuple(hosts))


def misplaced_playbooks(topology: Topology) -> Iterator[Problem]:
    """Report playbooks that have the name of a stage or role, or whose `before` or `after` is invalid."""
    for name, playbook in topology.playbooks.items():
        at = ("playbooks", name)
        if name in TAKEN:
            yield Problem(at, f"the cluster already has a stage or role named {name}", "choose another name")
        if playbook.before and playbook.after:
            yield Problem((*at, "after"), "`before` is set, too", "remove one of them")
        for field in ("before", "after"):
            stage = getattr(playbook, field)
            if stage and stage not in STAGE_NAMES:
                yield Problem((*at, field), f"there is no stage {stage}", did_you_mean(stage, STAGE_NAMES))


def unusable_playbooks(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report playbook files that are missing or invalid, or name unknown hosts. `path` is the topology file."""
    known = {"all", "ungrouped", "localhost", "127.0.0.1", *ROLES, *topology.nodes}
    for name, playbook in topology.playbooks.items():
        at, file = ("playbooks", name, "file"), resolve_path(path, playbook.file)
        if not exists(file, folder=False):
            yield Problem(at, f"there is no file {playbook.file}", "name an existing playbook")
            continue
        try:
            hosts = hosts_of(file)
        except (OSError, ValueError) as error:
            yield Problem(at, f"{playbook.file} is not a playbook: {error}")
            continue
        for each in hosts:
            if re.fullmatch(r"[\w.-]+", each.pattern) and each.pattern not in known:
                what = f"{playbook.file}, line {each.line}: there is no node or group {each.pattern}"
                yield Problem(at, what, similar(each.pattern, known) or "use a node, a role such as web, or all")
