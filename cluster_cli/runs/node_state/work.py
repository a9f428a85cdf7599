"""Decide which roles a run applies on each node, and record on the nodes which roles were applied."""

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.events import StageEnded, StageStarted
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh, systemd
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.playbooks import with_playbooks
from cluster_cli.render.stages import Stage
from cluster_cli.runs.node_state import program
from cluster_cli.runs.node_state.given_files import GivenFiles
from cluster_cli.runs.node_state.inputs import role_digests, variable_digests
from cluster_cli.runs.node_state.playbook_inputs import playbook_digests
from cluster_cli.runs.node_state.selection import NOTHING_KNOWN, Known, known, needed, reduced, with_members
from cluster_cli.runs.run import Run
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.model import Topology

SOURCE = sessions.importing(systemd, Path(program.__file__).read_text())
PAGES = "/srv/www"  # directory of web sites, written by role web


@dataclass(frozen=True)
class Work:
    """The roles that a run applies on each node, and the results that are still valid for the other roles.

    Attributes:
        inventory: The inventory in which each node is only in the groups of the roles to apply.
        inputs: The digest of the inputs of every role, by node and role.
        known: The results that are still valid, by node.
    """

    inventory: Inventory
    inputs: Mapping[str, Mapping[str, str]]
    known: Mapping[str, Known]

    def stages(self, stages: Sequence[Stage], nodes: Collection[str]) -> tuple[Stage, ...]:
        """Return the stages that have roles to apply on these nodes."""
        groups = {role for host in self.inventory.hosts if host.name in nodes for role in host.groups}
        return tuple(stage for stage in stages if groups.intersection(stage.roles))


def request(topology: Topology, node: str, **more: object) -> str:
    """Return the argument that makes program.py print the state of a node, or record it if `roles` is given."""
    virtual = [str(each.address) for balancer in topology.load_balancers.values() for each in balancer.virtual_ips]
    trees = [PAGES] if any(node in web.nodes for web in topology.web.values()) else []
    return json.dumps({"virtual": virtual, "trees": trees, **more})


def work_of(run: Run, inventory: Inventory, states: Mapping[str, Any], *, full: bool = False) -> Work:
    """Compare the inputs of all roles, and the state of the nodes, with the last successful run.

    Args:
        states: The output of program.py, by node.
        full: Whether to apply every role, even if nothing has changed.
    """
    paths = run.workspace.paths
    secrets = Secrets.open(paths.secrets, paths.name).plain()
    found = {name: NOTHING_KNOWN if full else known(answer) for name, answer in states.items()}
    inventory = with_playbooks(inventory, run.workspace.topology)
    hosts = {host.name: host for host in inventory.hosts if host.name in states}
    files = GivenFiles.of(run.workspace.topology, paths.topology)
    shared = variable_digests(inventory.shared, files)
    own = playbook_digests(run.workspace, run.workspace.render(), secrets, files)
    inputs = {name: role_digests(host, secrets, files, shared) | own[name] for name, host in hosts.items()}
    changed = {name: needed(host, inputs[name], found[name]) for name, host in hosts.items()}
    roles = with_members(changed, hosts.values(), run.workspace.topology.databases.values())
    return Work(reduced(inventory, roles), inputs, found)


def skip(run: Run, stages: Sequence[Stage]) -> None:
    """Report these stages as unchanged."""
    for stage in stages:
        run.emit(StageStarted(stage.name, stage.title, needed=False))
        run.emit(StageEnded(stage.name, 0, 0, 0, 0))


def record(run: Run, work: Work, stages: Sequence[Stage], nodes: Collection[str], *, changed: bool) -> None:
    """Store on the nodes which roles were applied successfully by a run with these stages."""
    applied = {role for stage in stages for role in stage.roles}
    hosts = [host for host in work.inventory.hosts if host.name in nodes]
    due = {host.name: host for host in hosts if changed or host.groups}

    def write(host: Host) -> ssh.Answer:
        roles = dict(recorded(work, host, applied))
        complete = set(host.groups) == set(work.inputs[host.name])
        at = 0 if complete else work.known[host.name].at
        argument = request(run.workspace.topology, host.name, roles=roles, at=at)
        return sessions.run(host, f"import sys\nsys.argv = {['-c', argument]!r}\n{SOURCE}")

    ssh.on_all(due.values(), write)  # if a node cannot write the record, the next run applies all roles there


def recorded(work: Work, host: Host, applied: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the roles with a valid result after this run, with the digest of their inputs."""
    for role, inputs in work.inputs[host.name].items():
        if role in host.groups and role in applied:
            yield role, inputs
        elif role not in host.groups:
            yield role, work.known[host.name].valid[role]


def forget(run: Run, nodes: Collection[str]) -> None:
    """Delete the record, so that the next run applies all roles on these nodes."""
    hosts = [host for host in run.workspace.inventory.hosts if host.name in nodes]
    ssh.on_all(hosts, lambda host: ssh.run(host, f"rm -f {program.RECORD}"))
