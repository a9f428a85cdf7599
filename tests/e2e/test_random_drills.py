"""Many random faults in a row on the three-tier example. `make drill` runs this module.

It takes about two hours. The check of the objectives is meaningful only on an otherwise idle machine.
"""

import os
from collections.abc import Iterator

import pytest

from .conftest import Stack, running_lab
from .support.command import CHECKOUT, Done
from .support.data_tier import SEED, only_in_drills
from .support.drills import CLIENT_LEFTOVERS, FAULT_LEFTOVERS, assert_drills_passed, drill, leftovers

pytestmark = only_in_drills

DRILL_COUNT = int(os.environ.get("CLUSTER_FAULTS", "200"))
DRILL_SECONDS = 180


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    text = (CHECKOUT / "inventories/three-tier/topology.yml").read_text()
    text = text.replace("name: three-tier", "name: e2e-random").replace("10.89.44.", "10.89.203.")
    with running_lab(tmp_path_factory.mktemp("random"), text) as stack:
        yield stack


@pytest.fixture(scope="module")
def series(shop: Stack) -> Done:
    print(f"{DRILL_COUNT} random drills with seed {SEED}")
    return drill(shop, "--random", str(DRILL_COUNT), "--seed", str(SEED), seconds=DRILL_COUNT * DRILL_SECONDS)


def test_the_cluster_recovers_from_each_fault(series: Done) -> None:
    assert sum(row["moments"]["healthy"] is not None for row in series.json["drills"]) == DRILL_COUNT, series


def test_no_acknowledged_write_is_lost(series: Done) -> None:
    for row in series.json["drills"]:
        assert [client["lost"] for client in row["clients"] if client["name"] == "database main"] == [0], row


@pytest.mark.usefixtures("series")
def test_the_drills_leave_nothing_behind(shop: Stack) -> None:
    assert not any(leftovers(shop, node, FAULT_LEFTOVERS) for node in shop.workspace.topology.nodes)
    assert not any(
        leftovers(shop, node, CLIENT_LEFTOVERS) for node in shop.workspace.topology.databases["main"].nodes
    )


def test_each_drill_meets_the_objectives(series: Done) -> None:
    assert_drills_passed(series)
