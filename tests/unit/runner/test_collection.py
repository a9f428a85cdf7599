"""The tests with labs run rarely. An import or a fixture that they lack must show without a lab."""

import os
import subprocess
import sys

from tests.paths import ROOT


def test_the_tests_with_labs_can_be_loaded_and_find_their_fixtures():
    folders = ("tests/e2e", "tests/audit", "tests/conformance")
    command = [sys.executable, "-m", "pytest", "-q", "--setup-plan", "-p", "no:cacheprovider", *folders]
    env = os.environ | {"CLUSTER_DRILL": "1"}
    done = subprocess.run(command, cwd=ROOT, env=env, capture_output=True, text=True, timeout=900, check=False)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
