"""Edits that would harm running pods, and volumes without a backup."""

import pytest

from cluster_cli.contract.holdings import losses_between
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.kubernetes import edits, status
from cluster_cli.services.kubernetes.holdings import holdings
from cluster_cli.services.kubernetes.network import endpoint
from cluster_cli.services.kubernetes.variables import node_rows
from cluster_cli.topology.model import Topology
from tests.conformance.edits import Edit
from tests.paths import ROOT

SHARE = {"nodes": ["n1", "n2", "n3"], "mount": {"path": "/srv/uploads", "nodes": ["n[1:4]"]}}
TEXT = Edit(
    set={
        "shares.uploads": SHARE,
        "kubernetes.volumes.uploads.share": "uploads",
        "kubernetes.charts.shop": {"chart": "oci://images.example.com/shop", "version": "1.0.0"},
    }
).applied_to((ROOT / "tests/conformance/examples/kubernetes.yml").read_text())
TOPOLOGY = parse(TEXT)
RUNNING = {
    "endpoint": endpoint(TOPOLOGY, TOPOLOGY.kubernetes),
    "pods": "10.244.0.0/16",
    "services": "10.96.0.0/16",
    "builtin_network": True,
    "volumes": {"cluster-default-uploads": "/srv/uploads"},
}
ANSWERS = {
    node: {"present": RUNNING | {"node_pods": row["pods"], "taints": row["taints"]}}
    for node, row in node_rows(TOPOLOGY, TOPOLOGY.kubernetes).items()
}


def edited(change: dict[str, object]) -> Topology:
    return parse(Edit(set=change).applied_to(TEXT))


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"kubernetes.drain_timeout": "1m", "kubernetes.charts.shop.version": "2.0.0"}, {}),
        ({"kubernetes.network.pods": "10.244.0.0/15"}, {}),
        ({"kubernetes.network.pods": "10.245.0.0/16"}, {"network.pods": True}),
        ({"kubernetes.network.services": "10.97.0.0/16"}, {"network.services": True}),
        ({"kubernetes.port": 8444}, {"port": True}),
        ({"load_balancers.edge.virtual_ips.0.address": "10.89.168.101"}, {"through": True}),
        ({"shares.uploads.mount.path": "/srv/other"}, {"volumes.uploads": True}),
        ({"kubernetes.network.plugin": "none"}, {"network.plugin": False}),
        ({"kubernetes.network.node_subnets.n4": "10.244.200.0/24"}, {"network.node_subnets.n4": False}),
        ({"kubernetes.workers.n4.taints": ["a=b:NoExecute"]}, {"workers.n4.taints": False}),
        ({"kubernetes.workers.n4.taints": ["a=b:NoSchedule"]}, {}),
        ({"kubernetes.charts.shop.namespace": "other"}, {"charts.shop.namespace": False}),
        ({"kubernetes.charts.shop.chart": "oci://images.example.com/blog"}, {"charts.shop.chart": False}),
        (
            {"shares": {"other": SHARE}, "kubernetes.volumes.uploads.share": "other"},
            {"volumes.uploads.share": False},
        ),
    ],
)
def test_an_edit_is_refused_or_named_if_it_harms_pods(change: dict, expected: dict[str, bool]) -> None:
    topology = edited(change)
    losses = [*edits.losses(topology, ANSWERS), *losses_between(holdings(TOPOLOGY), holdings(topology))]
    assert {loss.name.removeprefix("kubernetes."): loss.refused for loss in losses} == expected


def test_nodes_that_have_not_joined_take_any_network() -> None:
    assert edits.losses(edited({"kubernetes.port": 8444}), {"n1": {"present": None}}) == []


def test_volumes_outside_the_backups_are_named() -> None:
    topology = edited({"backup.files.local": {"nodes": ["n3"], "paths": ["/srv/local"]}})
    paths = {"share": "/srv/uploads/a", "listed": "/srv/local/b", "disk": "/srv/disk", "driver": ""}
    assert status.volumes_without_backup(topology, paths) == ["disk", "driver"]


def test_certificates_must_outlast_the_daily_timer() -> None:
    with pytest.raises(TopologyError, match="could expire between two daily renewals"):
        edited({"kubernetes.kubeadm": "{kind: ClusterConfiguration, certificateValidityPeriod: 24h0m0s}"})
