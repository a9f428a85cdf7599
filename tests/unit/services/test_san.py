"""The SAN: what `status` says about paths, what a run refuses, and what waits for a LUN's mount."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.contract.mount_status import describe_mount
from cluster_cli.contract.status import QueryResults
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.services.san import status
from cluster_cli.services.san.service import check
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/san.yml").read_text())
INVENTORY = render(TOPOLOGY, NO_PATHS)
FIRST, SECOND = "198.51.100.14", "192.0.2.14"
NOTHING: dict[str, Any] = {"units": [], "mounted": [], "exported": []}


def test_status_tells_a_lost_path_from_a_lost_lun_and_from_a_silent_node() -> None:
    replies = {"n1": {"web": [SECOND], "sbd": [SECOND]}, "n2": {"web": [], "sbd": [FIRST, SECOND]}}
    outcomes = {node: {"san": Outcome(0, json.dumps(reply), "")} for node, reply in replies.items()}
    part = status.describe(QueryResults(TOPOLOGY, INVENTORY.hosts, outcomes | {"n3": {}}, datetime.now(UTC)))
    document: Any = {"san": part, "nodes": {"n3": {"reachable": False}}}
    assert part["n3"]["web"] == {FIRST: "unknown", SECOND: "unknown"}
    assert [problem.text for problem in status.problems(TOPOLOGY, document)] == [
        f"n1: the path through {FIRST} to web, sbd is down",
        "n2 has no path to the LUN web",
    ]


@pytest.mark.parametrize(
    ("outcome", "state"),
    [
        (Outcome(0, "/srv /dev/dm-1 1000 7% rw,relatime rw\n", ""), "mounted"),
        (Outcome(0, "/srv /dev/dm-1 1000 7% ro,relatime ro\n", ""), "mounted"),
        (Outcome(0, "/srv /dev/dm-1 1000 7% rw,relatime ro,errors=remount-ro\n", ""), "read-only"),
        (Outcome(0, "/srv/other /dev/dm-1 1000 7% rw rw\n", ""), "not mounted"),
        (NOT_RUN, "unknown"),
    ],
)
def test_the_state_of_a_mount(outcome: Outcome, state: str) -> None:
    assert describe_mount("/srv", outcome)["state"] == state


def test_a_run_refuses_to_take_a_lun_from_a_node_that_mounts_it() -> None:
    row = {"unit": "var-lib-prometheus.mount", "lun": "metrics", "directory": "/var/lib/prometheus"}
    check(TOPOLOGY, {"n3": NOTHING | {"units": [row], "mounted": [row]}}, {})
    for key in ("units", "mounted"):
        with pytest.raises(ClusterError, match="n1 mounts the LUN metrics"):
            check(TOPOLOGY, {"n1": NOTHING | {key: [row]}}, {})


def test_a_run_refuses_to_replace_another_target() -> None:
    check(TOPOLOGY, {"n1": NOTHING | {"exported": ["vm1"]}}, {})
    with pytest.raises(ClusterError, match="t1 is already an iSCSI target, with vm1"):
        check(TOPOLOGY, {"t1": NOTHING | {"exported": ["vm1"]}}, {})


def test_a_service_on_a_lun_is_installed_and_started_only_after_the_mount() -> None:
    variables = INVENTORY.host("n3").vars
    assert variables["san_filesystems"][0]["units"] == ["prometheus-alertmanager.service", "prometheus.service"]
    assert {"prometheus", "prometheus-node-exporter"} & {*variables["base_packages"]} == {
        "prometheus-node-exporter"
    }
