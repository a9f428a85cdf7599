"""Run the tests that are named by defects, and read their outcomes."""

import shlex
import shutil
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from xml.etree import ElementTree

from tests.defects.checkout import Checkout
from tests.defects.defect import Defect
from tests.runner.catalogue import named_groups
from tests.runner.files import own_files
from tests.runner.group import When
from tests.runner.process import LOGS

UNIT = "unit "


def is_selected(defect: Defect) -> bool:
    """Return whether `make test` runs the defect's group after the defect's file has changed."""
    (group,) = named_groups([defect.group.partition(" ")[0]])
    always = group.when in (When.CHECK, When.CORE)
    return always or (group.when is When.CHANGED and defect.file in own_files(group))


def files_with_tests(group: str) -> Sequence[str]:
    return [group.removeprefix(UNIT)] if group.startswith(UNIT) else named_groups([group])[0].tests


def run_tests(checkout: Checkout, group: str, tests: Sequence[str]) -> Mapping[str, set[str]]:
    """Run tests of a group, and return their outcomes by name: passed, failure, error, skipped."""
    results, logs = checkout.folder / "results.xml", LOGS / "defects" / tests[0]
    options = {"PYTEST_ADDOPTS": shlex.join([f"--junitxml={results}", "-k", " or ".join(tests)])}
    with_nodes = ["scripts/test", group.replace("molecule/", "converge/")]  # a scenario's faults are not needed
    logs.mkdir(parents=True, exist_ok=True)
    checkout.run(
        ["pytest", *files_with_tests(group)] if group.startswith(UNIT) else with_nodes, options, logs / "log"
    )
    for log in (checkout.folder / LOGS.name).glob("*/*.log"):
        shutil.copy(log, logs)
    return read_outcomes(results)


def read_outcomes(results: Path) -> Mapping[str, set[str]]:
    """Return the outcomes in a JUnit file by test function. The result is empty if the file does not exist."""
    outcomes_by_test: defaultdict[str, set[str]] = defaultdict(set)
    for case in ElementTree.parse(results).iter("testcase") if results.exists() else ():
        kinds = {child.tag for child in case} & {"failure", "error", "skipped"}
        outcomes_by_test[case.get("name", "").partition("[")[0]] |= kinds or {"passed"}
    return outcomes_by_test
