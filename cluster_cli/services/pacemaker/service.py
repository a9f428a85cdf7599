"""Declare Pacemaker: Corosync and its quorum device, the fence devices, and the user's resources."""

import secrets
from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.declarations import Listener, MovingAddresses, SecretDeclaration
from cluster_cli.contract.picture import CLIENTS, Group, Layer, Link, holder_line, node_line
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.software import LabProgram
from cluster_cli.platforms import CONTROLLER_PACKAGE
from cluster_cli.services.pacemaker import corosync, fencing
from cluster_cli.services.pacemaker.alerts import METRIC, alerts
from cluster_cli.services.pacemaker.cib_xml import render
from cluster_cli.services.pacemaker.configuration import (
    OPERATION_DEFAULTS,
    RESOURCE_DEFAULTS,
    agents_on,
    configuration,
    units_on,
)
from cluster_cli.services.pacemaker.data import holdings, stores
from cluster_cli.services.pacemaker.disks import disk_claims
from cluster_cli.services.pacemaker.drbd import declarations as drbd
from cluster_cli.services.pacemaker.drbd.rules import rules as drbd_rules
from cluster_cli.services.pacemaker.drbd.status import STATUS as DRBD_STATUS
from cluster_cli.services.pacemaker.fence_drills import drills
from cluster_cli.services.pacemaker.members import members
from cluster_cli.services.pacemaker.rules import RULES, check_units_are_free
from cluster_cli.services.pacemaker.status import GROUPS, STATUS
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import client_sources, node_sources

REPORTER = "cluster-pacemaker-metrics"
CIB_FOLDER = "/var/lib/pacemaker/cib"
KEY_BYTES = 128  # the least that Corosync accepts


@cached_per_topology
def shared_vars(topology: Topology) -> dict[str, object]:
    """Return the variables of the role `pacemaker` that are the same on all members."""
    pacemaker = topology.pacemaker
    assert pacemaker
    part = configuration(topology)
    defaults = {**RESOURCE_DEFAULTS, **fencing.resource_defaults(topology), **pacemaker.resource_defaults}
    return {
        "pacemaker_members": list(pacemaker.nodes),
        "pacemaker_standby": [node for node in pacemaker.nodes if topology.nodes[node].drained],
        "pacemaker_configuration": render(part, defaults, {**OPERATION_DEFAULTS, **pacemaker.operation_defaults}),
        "pacemaker_secrets": [
            {"resource": row.id, "parameter": name, "secret": secret}
            for row in part.primitives
            for name, secret in row.secrets.items()
        ],
        "pacemaker_ports": [
            [str(group.address), port]
            for group in pacemaker.groups.values()
            for port in group.ports
            if group.address and "target-role" not in group.meta
        ],
        "pacemaker_metrics_seconds": topology.monitoring.interval // SECOND if topology.monitoring else 0,
    }


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the roles of a member or of the quorum device."""
    topology, pacemaker = cluster.topology, cluster.topology.pacemaker
    if pacemaker and node == pacemaker.quorum_device:
        unit = ("corosync-qnetd",)
        yield Role("quorum_device", corosync.device_vars(topology, node), ("quorum_device",), unit, conflicts=unit)
    if not pacemaker or node not in pacemaker.nodes:
        return
    yield from fencing.on_node(cluster, node)
    yield from drbd.on_node(cluster, node)
    device = ["corosync-qdevice"] if pacemaker.quorum_device else []
    yield Role(
        "corosync",
        corosync.corosync_vars(topology, pacemaker) | drbd.corosync_vars(topology, node),
        ("corosync", *(["corosync/device"] if device else [])),
        ("corosync", *device),
        conflicts=("corosync",),
    )
    part = configuration(topology)
    yield Role(
        "pacemaker",
        {**shared_vars(topology), "pacemaker_agents": agents_on(part, node)},
        ("pacemaker",),
        ("pacemaker", *([REPORTER] if topology.monitoring else [])),
        (f"/run/{REPORTER}/pacemaker.prom",) if topology.monitoring else (),
        conflicts=("pacemaker", *units_on(part, node)),
        controls=units_on(part, node),
    )


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield Corosync's ports, and those of the groups. The members may connect too, to verify a group."""
    if pacemaker := topology.pacemaker:
        yield from corosync.listeners(topology, pacemaker)
        yield from drbd.listeners(topology)
        own = (*node_sources(topology, pacemaker.nodes), *node_sources(topology, pacemaker.nodes, "service"))
        sources = (*client_sources(topology), *own)
        for name, group in pacemaker.groups.items():
            path = ("pacemaker", "groups", name, "ports")
            for node in pacemaker.nodes_of(group):
                for port in group.ports:
                    yield Listener(path, node, port, f"group {name}", "", sources, destination=group.address)


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the cluster, and each group with its address."""
    if not (pacemaker := topology.pacemaker):
        return
    duties = {pacemaker.quorum_device: "quorum device"} if pacemaker.quorum_device else {}
    lines = (node_line("members", f"{METRIC}_quorum", pacemaker.nodes, "voting", "no quorum"),)
    yield Group(("pacemaker",), "Pacemaker", Layer.DATA, pacemaker.voters, "Corosync", duties=duties, lines=lines)
    for name, group in pacemaker.moving_groups.items():
        path, nodes = ("pacemaker", "groups", name), pacemaker.nodes_of(group)
        line = holder_line("runs on", f'{METRIC}_resource_here{{resource="{name}"}}', nodes)
        copies = drbd.picture_lines(topology, group.filesystem.drbd if group.filesystem else None)
        addresses = (str(group.address),) if group.address else ()
        yield Group(
            path,
            f"Group · {name}",
            Layer.APPLICATIONS,
            nodes,
            group.service or "",
            addresses,
            lines=(line, *copies),
        )
        yield Link(path, ("pacemaker",))
        if group.address:
            yield Link(CLIENTS, path)


def refuse_vanishing_members(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if a running member is not in the topology. The others would have to fence it."""
    running = {member for reply in answers.values() for member in reply["members"]}
    if unknown := sorted(running - topology.nodes.keys()):
        raise ClusterError(
            f"{unknown[0]} is no longer in the topology, but is still a running member of Pacemaker",
            why="the other members could neither reach nor fence it, and would not take over its resources",
            hint=f"put it back, then: cluster node remove {unknown[0]}",
        )


def refuse_foreign_configuration(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if a new member has stored the resources of another cluster."""
    members = topology.pacemaker.nodes if topology.pacemaker else ()
    if nodes := [node for node in members if answers.get(node, {}).get("foreign")]:
        raise ClusterError(
            f"{', '.join(nodes)}: {CIB_FOLDER} has the resources of another Pacemaker cluster",
            why="Pacemaker could prefer that configuration to the cluster's, and start its resources",
            hint=f"stop Pacemaker there, move the files of {CIB_FOLDER} elsewhere, then: cluster up",
        )


def check(topology: Topology, answers: NodeOutputs, _: ValidSecrets) -> None:
    """Raise ClusterError if the topology has dropped a node that is still needed, or a member has a past."""
    refuse_foreign_configuration(topology, answers)
    refuse_vanishing_members(topology, answers)
    drbd.refuse_lost_primaries(topology, answers)


def moving_addresses(topology: Topology) -> Iterator[MovingAddresses]:
    """Yield the addresses of the groups."""
    if pacemaker := topology.pacemaker:
        yield MovingAddresses(tuple(map(str, pacemaker.addresses.values())), pacemaker.nodes)


PACEMAKER = Service(
    name="pacemaker",
    title="Set up Pacemaker",
    roles=("quorum_device", "fencing", "drbd", "corosync", "pacemaker"),
    on_node=on_node,
    rules=(*RULES, fencing.rules, drbd_rules),
    role_rules=(check_units_are_free,),
    kernels=lambda topology: (*fencing.kernels(topology), *drbd.kernels(topology)),
    disks=drbd.disks,
    disk_claims=disk_claims,
    holdings=holdings,
    stores=stores,
    members=lambda topology: (*members(topology), *drbd.members(topology)),
    listeners=listeners,
    tunnels=drbd.tunnels,
    certificates=corosync.certificates,
    secrets=(
        SecretDeclaration(
            corosync.KEY,
            "the key with which Corosync encrypts and signs its traffic",
            lambda: secrets.token_urlsafe(KEY_BYTES),
            lambda topology: [corosync.KEY] if topology.pacemaker else [],
            stages=("pacemaker",),
            why_not_rotatable="Corosync accepts only one key, so a member with the other one would be fenced",
            leak_hint="only the members' addresses pass the firewall; to replace it, see docs/how-to/pacemaker.md",
        ),
        *fencing.SECRETS,
        drbd.SECRET,
    ),
    alerts=lambda topology, monitoring: (*alerts(topology, monitoring), *drbd.alerts(topology, monitoring)),
    drills=drills,
    status=(STATUS, GROUPS, DRBD_STATUS),
    picture=picture,
    precheck=Precheck("pacemaker.members", lambda *_: (), check),
    data_folders={CIB_FOLDER: "the configuration files of Pacemaker", **drbd.DATA_FOLDERS},
    not_backed_up={
        CIB_FOLDER: "`up` builds the configuration from the topology",
        **dict.fromkeys(drbd.DATA_FOLDERS, "it has only the copies that were discarded after a split brain"),
    },
    needs=("certificates", "shares", "san", "ceph"),
    data_advice={"pacemaker": "To keep its resources, save `cibadmin --query`, and describe them in the topology"},
    waits_for_peers=("corosync-qdevice",),
    stop_if_removed=(REPORTER, "pacemaker", "corosync-qdevice", "corosync", "corosync-qnetd"),
    starts_jointly=True,
    applies_together=True,
    hooks={"after_stage": "pacemaker.drbd:wait_for_copies"},
    moving_addresses=moving_addresses,
    lab_programs=(LabProgram("ipmi_sim", "Pacemaker", CONTROLLER_PACKAGE),),
    dashboards="cluster_cli.services.pacemaker.dashboards",
)
