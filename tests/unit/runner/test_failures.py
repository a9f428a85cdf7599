"""`make test` ends with a list of the failed tests. These tests build that list from literal logs."""

import pytest

from tests.runner.failures import failures

PYTEST = """tests/e2e/test_up.py::test_one PASSED
=========================== short test summary info ============================
SKIPPED [1] tests/e2e/test_up.py:3: no browser
FAILED tests/e2e/test_up.py::test_two[a b] - assert 1 == 2
  +1
FAILED tests/e2e/test_up.py::test_three - AssertionError: Done(out='{"error": {"what": "db3 is down"}}')
ERROR tests/e2e/test_logs.py::test_four - RuntimeError: no lab
FAILED tests/e2e/test_up.py::test_five - AssertionError: Done(code=5, out='', err="    0.1s  contact  Connect
  error: app: check failed: test_port
    where: role web
    why:   port 80 is closed
  ", seconds=3.0)
============== 3 failed, 1 passed, 1 skipped, 1 error in 3.10s ===============
"""
ANSIBLE = """TASK [Refuse an invalid size] ****
fatal: [a]: FAILED! => {"changed": false, "msg": "an expected error"}
TASK [Check that the node is as before] ****
fatal: [b]: FAILED! => {"changed": false, "msg": "non-zero return code", "stderr": "", "stdout": "> x"}
CRITICAL Ansible return code was 2
"""


@pytest.mark.parametrize(
    ("log", "expected"),
    [
        (
            PYTEST,
            [
                "up: test_up.py::test_two[a b]: assert 1 == 2",
                "up: test_up.py::test_three: db3 is down",
                "up: test_logs.py::test_four: RuntimeError: no lab",
                "up: test_up.py::test_five: app: check failed: test_port: port 80 is closed",
            ],
        ),
        (ANSIBLE, ["up: Check that the node is as before (b): non-zero return code: > x"]),
        ("x.py:1:2: F401\nFound 1 error\n", ["up: x.py:1:2: F401", "up: Found 1 error"]),
    ],
)
def test_each_failure_has_its_reason(log, expected):
    assert failures("up", log) == expected
