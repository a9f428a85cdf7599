"""Insert the user's playbooks between the built-in stages (steps) of `cluster up`, each as a stage of its own."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from cluster_cli.render.inventory import ROLE_GROUP_PREFIX, Inventory
from cluster_cli.render.stages import LAB, ROLES, STAGES, Stage
from cluster_cli.topology.files import exists, resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import host_patterns
from cluster_cli.topology.problems import Problem, did_you_mean, suggest_similar

STAGE_NAMES = tuple(stage.name for stage in STAGES)
# The steps of a run that are not stages. A new name here would make existing topologies invalid.
RESERVED_NAMES = {LAB, "contact", "existing", "own", "verify", "remove", "all"}


def stage_name(topology: Topology, playbook: str) -> str:
    """Return the name of a playbook's stage. It gets a suffix if a built-in stage or role has the same name."""
    name, taken = playbook, {*STAGE_NAMES, *ROLES, *(set(topology.playbooks) - {playbook})}
    while name in taken:
        name += "-playbook"
    return name


def all_stages(topology: Topology, path: Path) -> tuple[Stage, ...]:
    """Return the built-in stages, with a stage inserted for each of the user's playbooks.

    A playbook's stage has one role, with the same name as the stage. No node has this role in the inventory
    until `with_playbooks` adds it.

    Args:
        path: The path of the topology file.
    """
    user_stages = {name: playbook_stage(topology, path, name) for name in topology.playbooks}
    positions = {name: (playbook.before, playbook.after) for name, playbook in topology.playbooks.items()}
    stages: list[Stage] = []
    for stage in STAGES:
        stages += [user_stages[name] for name, (before, _) in positions.items() if before == stage.name]
        stages.append(stage)
        stages += [user_stages[name] for name, (_, after) in positions.items() if after == stage.name]
    return (*stages, *(user_stages[name] for name, position in positions.items() if position == (None, None)))


def playbook_stage(topology: Topology, path: Path, playbook: str) -> Stage:
    """Return the stage that runs one of the user's playbooks. `path` is the topology file."""
    name, file = stage_name(topology, playbook), topology.playbooks[playbook].file
    return Stage(name, f"Run {file}", (name,), file=resolve_path(path, file).absolute(), alias=playbook)


def with_playbooks(inventory: Inventory, topology: Topology) -> Inventory:
    """Return the inventory with a role for each playbook, added to the nodes that the playbook is allowed on."""
    allowed = {stage_name(topology, name): playbook.nodes for name, playbook in topology.playbooks.items()}

    def playbooks_for(node: str) -> tuple[str, ...]:
        return tuple(name for name, nodes in allowed.items() if not nodes or node in nodes)

    hosts = (replace(host, groups=(*host.groups, *playbooks_for(host.name))) for host in inventory.hosts)
    return replace(inventory, hosts=tuple(hosts))


def check_playbook_stages(topology: Topology) -> Iterator[Problem]:
    """Report playbooks that have a reserved name, or whose `before` or `after` is invalid."""
    for name, playbook in topology.playbooks.items():
        field_path = ("playbooks", name)
        if name in RESERVED_NAMES:
            yield Problem(field_path, f"`cluster` reserves the name {name}", "choose another name")
        if playbook.before and playbook.after:
            yield Problem((*field_path, "after"), "both `before` and `after` are set", "remove one of them")
        for field in ("before", "after"):
            stage = getattr(playbook, field)
            if stage and stage not in STAGE_NAMES:
                yield Problem((*field_path, field), f"there is no stage {stage}", did_you_mean(stage, STAGE_NAMES))


def check_playbook_files(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report playbooks that are missing, invalid, or refer to unknown hosts. `path` is the topology file."""
    known_hosts = {"all", "ungrouped", "localhost", "127.0.0.1", *ROLES, *topology.nodes}
    known_hosts |= {ROLE_GROUP_PREFIX + role for role in ROLES if role in topology.nodes}
    for name, playbook in topology.playbooks.items():
        field_path, file = ("playbooks", name, "file"), resolve_path(path, playbook.file)
        if not exists(file, folder=False):
            yield Problem(field_path, f"there is no file {playbook.file}", "use the path of an existing playbook")
            continue
        try:
            hosts = host_patterns(file)
        except (OSError, ValueError) as error:
            yield Problem(field_path, f"{playbook.file} is not a playbook: {error}")
            continue
        for play in hosts:
            if re.fullmatch(r"[\w.-]+", play.pattern) and play.pattern not in known_hosts:
                message = f"{playbook.file}, line {play.line}: there is no node or group {play.pattern}"
                yield Problem(
                    field_path,
                    message,
                    suggest_similar(play.pattern, known_hosts) or "use a node, a role such as `web`, or `all`",
                )
