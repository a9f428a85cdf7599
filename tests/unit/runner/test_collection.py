"""The tests with labs run rarely. An import or a fixture that they lack must show without a lab."""

import os
import subprocess
import sys

import pytest

from tests.e2e.support.data_tier import GALERA, GROUP_REPLICATION, REPLICATION
from tests.e2e.support.site_topologies import MODES
from tests.e2e.support.variants import VARIABLE
from tests.paths import ROOT
from tests.runner.catalogue import all_groups


def test_the_tests_with_labs_can_be_loaded_and_find_their_fixtures():
    folders = ("tests/e2e", "tests/audit", "tests/conformance")
    command = [sys.executable, "-m", "pytest", "-q", "--setup-plan", "-p", "no:cacheprovider", *folders]
    env = os.environ | {"CLUSTER_DRILL": "1"}
    done = subprocess.run(command, cwd=ROOT, env=env, capture_output=True, text=True, timeout=900, check=False)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]


@pytest.mark.parametrize(
    ("module", "modes"), [("databases", [GALERA.name, REPLICATION.name, GROUP_REPLICATION.name]), ("sites", MODES)]
)
def test_the_parts_of_a_drill_cover_its_modes(module, modes):
    drills = [group for group in all_groups() if group.name.partition("-")[0] == f"drill/{module}"]
    assert [group.env[VARIABLE] for group in drills] == list(modes)
