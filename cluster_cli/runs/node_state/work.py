"""Decide which roles a run applies on each node, and record on the nodes which roles were applied."""

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.events import StageEnded, StageStarted
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.playbooks import with_playbooks
from cluster_cli.render.stages import Stage
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.inputs import role_digests, variable_digests
from cluster_cli.runs.node_state.playbook_inputs import playbook_digests
from cluster_cli.runs.node_state.selection import (
    NO_VALID_RESULTS,
    ValidResults,
    extend_to_all_members,
    restrict_inventory,
    roles_to_apply,
    valid_results,
)
from cluster_cli.runs.run import Run
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of
from cluster_node.sent import state as program

SOURCE = sent_script("sent.state")
WEB_ROOT = "/srv/www"  # the role `web` writes the web sites to this directory


@dataclass(frozen=True)
class Work:
    """The roles that a run applies on each node, and the results that are still valid for the other roles.

    Attributes:
        inventory: An inventory with one group per role. A group has only the nodes that need the role applied.
        inputs: The digest of the inputs of every role, by node and role.
        known: The results that are still valid, by node.
    """

    inventory: Inventory
    inputs: Mapping[str, Mapping[str, str]]
    known: Mapping[str, ValidResults]

    def stages(self, stages: Sequence[Stage], nodes: Collection[str]) -> tuple[Stage, ...]:
        """Return the stages that have roles to apply on these nodes."""
        groups = {role for host in self.inventory.hosts if host.name in nodes for role in host.groups}
        return tuple(stage for stage in stages if groups.intersection(stage.roles))


def build_state_request(topology: Topology, node: str, **extra: object) -> str:
    """Return the argument for sent/state.py, which prints a node's state, or records it if `extra` has `roles`."""
    virtual = [address for row in cluster_of(topology).moving_addresses() for address in row.addresses]
    trees = [WEB_ROOT] if any(node in web.nodes for web in topology.web.values()) else []
    database = platform_of(topology, node).names.package_database
    return json.dumps({"virtual": virtual, "trees": trees, "package_database": database, **extra})


def plan_work(run: Run, inventory: Inventory, states: Mapping[str, Any], *, full: bool = False) -> Work:
    """Decide which roles to apply, by comparing their inputs and the nodes' state with the last successful run.

    Args:
        states: The output of sent/state.py, by node.
        full: Whether to apply every role, even if nothing has changed.
    """
    paths = run.workspace.paths
    secrets = Secrets.open(paths.secrets, paths.name).export_plaintext()
    results = {name: NO_VALID_RESULTS if full else valid_results(report) for name, report in states.items()}
    inventory = with_playbooks(inventory, run.workspace.topology)
    hosts = {host.name: host for host in inventory.hosts if host.name in states}
    files = LocalFiles.from_topology(run.workspace.topology, paths.topology)
    shared = variable_digests(inventory.shared_vars, files)
    playbook_inputs = playbook_digests(run.workspace, run.workspace.render(), secrets, files)
    inputs = {
        name: role_digests(host, secrets, files, shared) | playbook_inputs[name] for name, host in hosts.items()
    }
    changed = {name: roles_to_apply(host, inputs[name], results[name]) for name, host in hosts.items()}
    roles = extend_to_all_members(changed, hosts.values(), run.workspace.topology.databases.values())
    return Work(restrict_inventory(inventory, roles), inputs, results)


def report_skipped(run: Run, stages: Sequence[Stage]) -> None:
    """Report these stages as unchanged."""
    for stage in stages:
        run.emit(StageStarted(stage.name, stage.title, needed=False))
        run.emit(StageEnded(stage.name, 0, 0, 0, 0))


def record_applied_roles(
    run: Run, work: Work, stages: Sequence[Stage], nodes: Collection[str], *, on_all_nodes: bool
) -> None:
    """Record on the nodes which roles a run with these stages has applied successfully.

    Args:
        on_all_nodes: Whether to also renew the records of nodes that had no role to apply.
    """
    applied = {role for stage in stages for role in stage.roles}
    hosts = [host for host in work.inventory.hosts if host.name in nodes]
    to_update = {host.name: host for host in hosts if on_all_nodes or host.groups}

    def write(host: Host) -> ssh.CommandResult:
        roles = dict(valid_roles(work, host, applied))
        complete = set(host.groups) == set(work.inputs[host.name])
        at = 0 if complete else work.known[host.name].at
        argument = build_state_request(run.workspace.topology, host.name, roles=roles, at=at)
        return sessions.run(host, f"import sys\nsys.argv = {['-c', argument]!r}\n{SOURCE}")

    # If a node cannot write the record, the next run applies all roles there.
    ssh.on_all(to_update.values(), write)


def valid_roles(work: Work, host: Host, applied: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the roles with a valid result after this run, with the digest of their inputs."""
    for role, inputs in work.inputs[host.name].items():
        if role in host.groups and role in applied:
            yield role, inputs
        elif role not in host.groups:
            yield role, work.known[host.name].valid[role]


def delete_records(run: Run, nodes: Collection[str]) -> None:
    """Delete the record of the last successful run on these nodes, so that the next run applies all roles."""
    hosts = [host for host in run.workspace.inventory.hosts if host.name in nodes]
    ssh.on_all(hosts, lambda host: ssh.run(host, f"rm -f {program.RECORD_FILE}"))
