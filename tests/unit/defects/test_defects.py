"""Each defect that `make defects` injects still matches the product's code, and names an existing test."""

import pytest

from tests.defects.defect import Defect
from tests.defects.defects import DEFECTS
from tests.defects.execution import files_with_tests, is_selected
from tests.paths import ROOT


@pytest.mark.parametrize("defect", DEFECTS, ids=lambda defect: defect.promise)
def test_a_defect_can_be_planted_and_caught(defect: Defect) -> None:
    """The code to replace occurs exactly once, and `make test` then runs the test that must catch the defect."""
    assert (ROOT / defect.file).read_text().count(defect.old) == 1
    assert defect.old != defect.new
    assert is_selected(defect)
    tests = "".join((ROOT / file).read_text() for file in files_with_tests(defect.group))
    assert f"def {defect.test}(" in tests
    assert f"@only_in_drills\ndef {defect.test}(" not in tests
