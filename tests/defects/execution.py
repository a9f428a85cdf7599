"""Run the tests that are named by defects, and read their outcomes."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from shlex import join
from xml.etree import ElementTree

from tests.defects.checkout import Checkout
from tests.defects.groups import group_files
from tests.paths import ROOT

MOLECULE = ("molecule", "-c", ".config/molecule/config.yml")


def run_tests(checkout: Checkout, group: str, tests: Sequence[str]) -> Mapping[str, set[str]]:
    """Run tests of a group, and return their outcomes by name: passed, failure, error, skipped."""
    results = checkout.folder / "results.xml"
    options = [f"--junitxml={results}", "-k", " or ".join(tests)]
    kind, name = group.split(" ", 1)
    if kind == "molecule":
        run_scenario(checkout, name, options)
    else:
        files = [str(file.relative_to(ROOT)) for file in group_files(group)]
        checkout.run(["pytest", "-v", "--tb=short", *options, *files], {})
    return read_outcomes(results)


def run_scenario(checkout: Checkout, name: str, options: Sequence[str]) -> None:
    """Set up the nodes of a molecule scenario, run the tests, and remove the nodes."""
    state = {"MOLECULE_EPHEMERAL_DIRECTORY": str(checkout.folder / ".molecule" / name)}
    try:
        if checkout.run([*MOLECULE, "converge", "-s", name], state) == 0:
            checkout.run([*MOLECULE, "verify", "-s", name], state | {"PYTEST_ADDOPTS": join(options)})
    finally:
        checkout.run([*MOLECULE, "destroy", "-s", name], state)


def read_outcomes(results: Path) -> Mapping[str, set[str]]:
    """Return the outcomes in a JUnit file by test function. The result is empty if the file does not exist."""
    outcomes_by_test: defaultdict[str, set[str]] = defaultdict(set)
    for case in ElementTree.parse(results).iter("testcase") if results.exists() else ():
        kinds = {child.tag for child in case} & {"failure", "error", "skipped"}
        outcomes_by_test[case.get("name", "").partition("[")[0]] |= kinds or {"passed"}
    return outcomes_by_test
