"""Declare where the topology locates the objects and volumes of Kubernetes.

Objects stay when their manifest, chart or volume leaves the topology, so that is no loss. The precheck compares
the networks with those that the nodes use.
"""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.services.kubernetes.configuration import configuration
from cluster_cli.services.kubernetes.members import NAME
from cluster_cli.topology.kubernetes import Chart, Kubernetes
from cluster_cli.topology.model import Topology

PLACES = ("etcd-prefix", "etcd-servers", "etcd-servers-overrides", "data-dir", "wal-dir")


def storage_options(topology: Topology, kubernetes: Kubernetes) -> tuple[str, ...]:
    """Return the user's options that tell the API server and etcd where the objects are."""
    cluster = configuration(topology, kubernetes)[0]
    servers = (cluster["apiServer"], cluster["etcd"].get("local") if isinstance(cluster["etcd"], dict) else None)
    lists = (server.get("extraArgs") for server in servers if isinstance(server, dict))
    rows = (row for rows in lists if isinstance(rows, list) for row in rows if isinstance(row, dict))
    return tuple(sorted(f"{row['name']}={row.get('value')}" for row in rows if row.get("name") in PLACES))


def chart_name(chart: Chart) -> str:
    """Return the name of a chart, without its place and version.

    >>> chart_name(Chart(chart="charts/shop-1.2.0.tgz")), chart_name(Chart(chart="oci://images.example.com/shop"))
    ('shop', 'shop')
    """
    return re.sub(r"(-v?\d+\.\d.*|\.tgz|\.tar\.gz|[:@].*)$", "", PurePosixPath(chart.chart).name)


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the cluster, its volumes and its releases."""
    if not (kubernetes := topology.kubernetes):
        return
    yield Holding(
        NAME,
        "all pods stop, and the objects are no longer served",
        (
            Locator(
                "control_plane",
                kubernetes.control_plane,
                "no node has the objects",
                "overlap",
                advice="exchange one node at a time",
            ),
            Locator(
                "kubeadm", storage_options(topology, kubernetes), "all objects are hidden, and their pods stop"
            ),
        ),
    )
    for name, volume in kubernetes.volumes.items():
        effect, advice = "pods no longer see the files of the old share", "add a volume with another name"
        yield Holding(f"{NAME}.volumes.{name}", "", (Locator("share", volume.share, effect, advice=advice),))
    for name, chart in kubernetes.charts.items():
        second, replaced = "a second release starts without the first one's data", "Helm deletes the old chart's"
        locators = (
            Locator("namespace", chart.namespace, second),
            Locator("chart", chart_name(chart), f"{replaced} objects, also its claims", advice="add a release"),
        )
        yield Holding(f"{NAME}.charts.{name}", "", locators)
