"""Declare Ceph: monitors, managers, OSDs, metadata servers and the S3 gateway, and the nodes that use them."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, RestartableUnit, SystemAccount
from cluster_cli.contract.disks import DiskClaim, DiskUse
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.ceph import images
from cluster_cli.services.ceph.alerts import alerts
from cluster_cli.services.ceph.holdings import holdings
from cluster_cli.services.ceph.members import drills, members
from cluster_cli.services.ceph.network import GATEWAY_NAME, frontends, listeners
from cluster_cli.services.ceph.own_backups import check_own_backups
from cluster_cli.services.ceph.precheck import PRECHECK
from cluster_cli.services.ceph.rules import rules, software
from cluster_cli.services.ceph.secrets import FSID, NAME, SECRETS, SECTION
from cluster_cli.services.ceph.status import STATUS
from cluster_cli.services.ceph.stores import stores
from cluster_cli.services.ceph.variables import ceph_vars
from cluster_cli.topology.ceph_nodes import all_nodes, cephfs_shares, daemons, image_users
from cluster_cli.topology.model import Topology
from cluster_node.ceph.tools import FOLDER, METRIC, METRICS_FILE, disk_unit, unit

REPORTER = "cluster-ceph-metrics"
DAEMONS = ("rgw", "mds", "mgr", "osd", "mon")  # in the order in which they stop


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a server or a client."""
    topology = cluster.topology
    if not topology.ceph or node not in all_nodes(topology):
        return
    variables = ceph_vars(cluster, topology.ceph, node)
    own, reports = variables["ceph_daemons"], bool(variables["ceph_metrics_seconds"])
    yield Role(
        NAME,
        variables,
        (
            NAME,
            *(f"ceph/{daemon}" for daemon in own),
            *(f"mounts/{row['type']}" for row in variables["ceph_images"]),
        ),
        (*map(unit, own), *map(disk_unit, variables["ceph_disks"]), *([REPORTER] if reports else [])),
        (METRICS_FILE,) if reports else (),
        disables=("ceph-crash", "rbdmap"),
        mounts=tuple(images.directories(topology, node)),
    )


def disks(topology: Topology) -> Iterator[DiskUse]:
    """Yield the disks of the OSDs."""
    for node in daemons(topology).get("osd", ()):
        for disk in topology.nodes[node].osd_disks:
            hint = (
                f"if it has failed: cluster disk replace {node} {disk} NEW, or: cluster disk remove {node} {disk}"
            )
            yield DiskUse(node, disk, "Ceph", ("ceph_bluestore", ""), uuid_secret=FSID, hint=hint)


def disk_claims(topology: Topology) -> Iterator[DiskClaim]:
    """Yield the disks of the OSDs, each with its OSD as the owner."""
    for node in (node for node in dict.fromkeys(daemons(topology).get("osd", ())) if node in topology.nodes):
        for index, disk in enumerate(topology.nodes[node].osd_disks):
            yield DiskClaim(("nodes", node, "osd_disks", index), (node,), disk, f"the OSD {node}:{disk}")


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield the nodes that map images."""
    return (KernelNeed("an image of Ceph", nodes, ("rbd",)) for nodes in image_users(topology).values())


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a gateway."""
    if node in daemons(topology).get("rgw", ()):
        yield Certificate(NAME, names=(GATEWAY_NAME,), group="ceph")


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the daemons that store nothing."""
    return (RestartableUnit(unit(it)) for it in ("mgr", "mds", "rgw") if node in daemons(topology).get(it, ()))


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the nodes with the data and the monitors, the gateways, and the links from the shares."""
    if not (ceph := topology.ceph):
        return
    down = f"count(min by (osd) ({METRIC}_osd_up) == 0) or 0 * max({METRIC}_health)"
    health = Reading(f"max({METRIC}_health)", "error", "bad", {0: ("OK", "ok"), 1: ("warning", "warn")})
    lines = (
        Line("health", (health,)),
        unit_line("monitors", unit("mon"), ceph.monitors),
        Line("disks", (Reading(down, "<value> down", "bad", {0: ("all up", "ok")}),)),
    )
    nodes, duties = tuple(dict.fromkeys((*ceph.osds, *ceph.monitors))), dict.fromkeys(ceph.monitors, "monitor")
    users = tuple(node for users in image_users(topology).values() for node in users)
    yield Group(SECTION, "Ceph", Layer.COPIES, nodes, f"{ceph.replicas} copies", (), duties, users, lines)
    yield from (Link(("shares", name), SECTION) for name in cephfs_shares(topology))
    if ceph.s3:
        line = unit_line("gateways", unit("rgw"), ceph.s3.nodes)
        yield Group((*SECTION, "s3"), "Ceph · S3", Layer.DATA, ceph.s3.nodes, "radosgw", lines=(line,))
        yield Link((*SECTION, "s3"), SECTION)


CEPH = Service(
    name=NAME,
    title="Set up Ceph",
    roles=(NAME,),
    on_node=on_node,
    role_rules=(check_own_backups,),
    rules=(rules, images.rules),
    software=software,
    kernels=kernels,
    disks=disks,
    disk_claims=disk_claims,
    holdings=holdings,
    stores=stores,
    members=members,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    secrets=SECRETS,
    alerts=alerts,
    restartable_units=restartable_units,
    log_files=lambda topology, node: (
        [(NAME, "/var/log/ceph/ceph.log")] * (node in daemons(topology).get("mon", ()))
    ),
    drills=drills,
    status=(STATUS, images.MOUNTS_STATUS),
    picture=picture,
    precheck=PRECHECK,
    needs=("ntp", "certificates"),
    accounts=lambda topology: [SystemAccount(NAME, NAME)] if topology.ceph else [],
    data_folders={FOLDER: "the maps of Ceph, without which its disks cannot be read"},
    not_backed_up={FOLDER: "the maps fit only these disks; shares, images and buckets have their own backups"},
    stop_if_removed=(REPORTER, *map(unit, DAEMONS)),
    starts_jointly=True,
    applies_together=True,
    dashboards="cluster_cli.services.ceph.dashboards",
)
