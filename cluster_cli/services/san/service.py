"""Declare the SAN: its ports, secrets, alerts and drills, and what must hold on the nodes before a run."""

from collections.abc import Iterator
from functools import partial
from secrets import token_hex

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.alerts import Alert, urgent_seconds
from cluster_cli.contract.declarations import Listener, SecretDeclaration
from cluster_cli.contract.drills import DRILL_FOLDER, DrillClient, DrillTarget, group_files_client
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group, Layer, Link, node_line, unit_line
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.contract.service import Service
from cluster_cli.contract.tunnels import Tunnel
from cluster_cli.services.san import luns
from cluster_cli.services.san.data import holdings, stores
from cluster_cli.services.san.rules import disk_claims, rules
from cluster_cli.services.san.status import MOUNTS, STATUS
from cluster_cli.services.san.variables import NODE_SECRET, TARGET_SECRET, on_node
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.san import PORT
from cluster_cli.topology.sources import node_sources

METRIC = "cluster_san_path_up"
chap_secret = partial(
    SecretDeclaration,
    generate=partial(token_hex, 16),
    stages=("san",),
    why_not_rotatable="the target accepts only one password, and a session keeps the one with which it logged in",
    leak_hint="it is of no use without an initiator's address and, with IPsec, its certificate",
)
SECRETS = (
    chap_secret(
        NODE_SECRET.format("<node>"),
        "the CHAP password with which <node> logs in to the iSCSI target",
        needed_names=lambda topology: (
            map(NODE_SECRET.format, luns.initiators(topology)) if luns.target_node(topology) else ()
        ),
    ),
    chap_secret(
        TARGET_SECRET,
        "the CHAP password with which the iSCSI target proves itself to the nodes",
        needed_names=lambda topology: [TARGET_SECRET] if luns.target_node(topology) else [],
    ),
)


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield that both ends of iSCSI are part of the kernel."""
    yield KernelNeed("iSCSI", luns.initiators(topology), ("iscsi_tcp", "dm_multipath"))
    if node := luns.target_node(topology):
        yield KernelNeed("the iSCSI target", (node,), ("iscsi_target_mod",))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the target's portals, each open to the initiators on its network. The kernel listens there."""
    if target := topology.san.target if topology.san else None:
        for network in target.networks:
            sources = node_sources(topology, luns.initiators(topology), network)
            address = traffic_addresses(topology, network).get(target.node)
            yield Listener(("san", "target"), target.node, PORT, "iSCSI target", "", sources, address)


def tunnels(topology: Topology) -> Iterator[Tunnel]:
    """Yield each path to the cluster's own target."""
    if target := topology.san.target if topology.san else None:
        for network in target.networks:
            yield from (Tunnel(target.node, PORT, node, network) for node in luns.initiators(topology))


def members(topology: Topology) -> Iterator[Members]:
    """Yield the target, which alone has the data."""
    if node := luns.target_node(topology):
        impact, lost = "the users of its LUNs wait while it restarts", "the LUNs of the SAN"
        yield Members("iSCSI", "target", (node,), needed=0, impact={node: impact}, local_data={node: lost})


def clients_on(topology: Topology, node: str) -> Iterator[DrillClient]:
    """Yield a client for each file system on a node's LUNs. It writes and syncs."""
    for name, mount in luns.mounts_on(topology, node).items():
        settings = {"mount": mount.directory, "folder": DRILL_FOLDER, "bricks": {}}
        title, own = f"files of LUN {name}", (node,)
        yield DrillClient(title, "share_mounts.drill", settings, nodes=own, writes=True, copies=own, lasting=True)
    if (pacemaker := topology.pacemaker) and node in pacemaker.nodes:
        for name, group in pacemaker.moving_groups.items():
            if group.filesystem and name in pacemaker.lun_devices:
                yield group_files_client(name, group.filesystem.directory, pacemaker.nodes_of(group))


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a target for the paths of each node, and one for the cluster's target."""
    clients = {node: tuple(clients_on(topology, node)) for node in luns.initiators(topology)}
    if target := luns.target_node(topology):
        clients[target] = tuple({client.name: client for own in clients.values() for client in own}.values())
    for node, own in clients.items():
        yield DrillTarget(
            f"san/{node}",
            (Members("SAN node", node, (node,), needed=0),),
            unit=luns.TARGET_UNIT if node == target else "",
            port=0,
            clients=own,
            needs_no_client=not own,
            control="san",
            needs_force="it is the only iSCSI target" if node == target else "",
            only_node=node,
            clients_wait=True,
        )


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts."""
    if topology.san:
        seconds = urgent_seconds(monitoring)
        summary = "the iSCSI path from <instance> through <portal> is down"
        yield Alert("SanPathDown", f"min by (instance, portal) ({METRIC}) == 0", "warning", summary, seconds)
        summary = "<instance> has no path to the LUN <lun>"
        yield Alert("SanLunUnreachable", f"max by (instance, lun) ({METRIC}) == 0", "critical", summary, seconds)


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the target with its portals, and the nodes with their paths."""
    if not (san := topology.san):
        return
    nodes, portals = luns.initiators(topology), tuple(luns.portals(topology, san))
    own = (san.target.node,) if san.target else ()
    lines = (unit_line("target", luns.TARGET_UNIT, own),) if own else ()
    yield Group(("san",), "SAN", Layer.COPIES, own, "iSCSI target" if own else "iSCSI array", portals, lines=lines)
    if nodes:
        paths = tuple(node_line(portal, f'{METRIC}{{portal="{portal}"}}', nodes) for portal in portals)
        yield Group(("san", "luns"), "LUNs", Layer.DATA, nodes, "multipath", lines=paths)
        yield Link(("san", "luns"), ("san",), f"{len(portals)} paths")
    for group in topology.pacemaker.lun_devices if topology.pacemaker else ():
        yield Link(("pacemaker", "groups", group), ("san", "luns"))


def check(topology: Topology, answers: NodeOutputs, _: ValidSecrets) -> None:
    """Raise ClusterError if a LUN would leave a node that mounts it, or a target would be replaced."""
    for node, reply in answers.items():
        wanted = {(name, mount.directory) for name, mount in luns.mounts_on(topology, node).items()}
        stale = [row for row in reply["units"] if (row["lun"], row["directory"]) not in wanted]
        stale += [row for row in reply["mounted"] if row["lun"] not in luns.luns_on(topology, node)]
        if stale:
            unit = stale[0].get("unit")
            raise ClusterError(
                f"{node} mounts the LUN {stale[0]['lun']} at {stale[0]['directory']}, unlike in the topology",
                why="it would lose the LUN while it writes, or share it with another node; nothing was changed",
                hint=f"on {node}: systemctl disable --now '{unit}' && rm '/etc/systemd/system/{unit}'"
                if unit
                else "first remove only the group that mounts it, and run `cluster up`",
            )
        if node == luns.target_node(topology) and reply["exported"]:
            raise ClusterError(
                f"{node} is already an iSCSI target, with {', '.join(reply['exported'])}",
                why="the cluster's target would replace its configuration; nothing was changed",
                hint="use another node, or describe this target in `san.array`",
            )


SAN = Service(
    name="san",
    title="Set up the SAN",
    roles=("san_target", "san"),
    on_node=on_node,
    rules=(rules,),
    kernels=kernels,
    disk_claims=disk_claims,
    holdings=holdings,
    stores=stores,
    members=members,
    listeners=listeners,
    tunnels=tunnels,
    secrets=SECRETS,
    alerts=alerts,
    drills=drills,
    status=(STATUS, MOUNTS),
    picture=picture,
    precheck=Precheck("san.existing", lambda *_: (), check),
    data_folders={luns.DATA: "the LUNs of the SAN"},
    not_backed_up={luns.DATA: "the files on the LUNs are backed up from the nodes that mount them"},
    waits_for_peers=(luns.UNIT,),
    without_data=("san",),
    dashboards="cluster_cli.services.san.dashboards",
    cannot={
        "rehearsal": Cannot(
            "a twin cannot reach an existing array",
            "",
            lambda topology: [("san", "array")] if topology.san and topology.san.array else [],
        )
    },
    in_twin={"san.target": {"networks": ["cluster"]}},
)
