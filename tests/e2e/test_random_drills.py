"""Many random faults in a row on the three-tier example. `make drill` runs it.

It takes about two hours. The check of the objectives is meaningful only on an otherwise idle machine.
"""

import os
from collections.abc import Iterator

import pytest

from .conftest import Stack, running
from .support.command import CHECKOUT, Done
from .support.data_tier import SEED, only_in_drills
from .support.drills import FAULT, ROWS, drill, meet_the_objectives, remains

pytestmark = only_in_drills

DRILLS = int(os.environ.get("CLUSTER_FAULTS", "200"))
DRILL_SECONDS = 180


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    text = (CHECKOUT / "inventories/three-tier/topology.yml").read_text()
    text = text.replace("name: three-tier", "name: e2e-random").replace("10.89.44.", "10.89.203.")
    with running(tmp_path_factory.mktemp("random"), text) as found:
        yield found


@pytest.fixture(scope="module")
def series(shop: Stack) -> Done:
    print(f"{DRILLS} random drills with seed {SEED}")
    return drill(shop, "--random", str(DRILLS), "--seed", str(SEED), seconds=DRILLS * DRILL_SECONDS)


def test_the_cluster_recovers_from_each_fault(series: Done) -> None:
    assert sum(row["moments"]["healthy"] is not None for row in series.json["drills"]) == DRILLS, series


def test_no_acknowledged_write_is_lost(series: Done) -> None:
    for row in series.json["drills"]:
        assert [each["lost"] for each in row["clients"] if each["name"] == "database main"] == [0], row


@pytest.mark.usefixtures("series")
def test_nothing_is_left(shop: Stack) -> None:
    assert not any(remains(shop, node, FAULT) for node in shop.workspace.topology.nodes)
    assert not any(remains(shop, node, ROWS) for node in shop.workspace.topology.databases["main"].nodes)


def test_each_drill_meets_the_objectives(series: Done) -> None:
    meet_the_objectives(series)
