"""What leaves the topology loses its access, and no user acts as another."""

import pytest

from tests.conformance.lab import Lab
from tests.conformance.subject import Subject

from .accounts import REMOVALS


def test_a_namenode_with_kerberos_fails_over_and_loses_no_synced_byte(lab: Lab, subject: Subject) -> None:
    if subject.service.name != "hadoop":
        pytest.skip("only Hadoop")
    [drill] = (drill for drill in subject.own_drills if "namenodes" in drill.name)
    row = lab.lose_node(drill)
    assert (row["verdict"], row["reasons"], row["unmeasured"]) == ("passed", [], {}), row
    assert [client["lost"] for client in row["clients"] if client["name"] == "hdfs files"] == [0]


def test_an_account_that_is_removed_can_start_nothing_new(lab: Lab, subject: Subject) -> None:
    if subject.service.name not in REMOVALS or str(subject) == "engines-caches":
        pytest.skip("it has no accounts, or another example or group tests them")
    REMOVALS[subject.service.name](lab)
