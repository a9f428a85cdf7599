"""Each defect that `make defects` injects still matches the product's code, and names an existing test."""

import pytest

from tests.defects.defect import Defect
from tests.defects.defects import DEFECTS
from tests.defects.groups import group_files, list_test_functions
from tests.paths import ROOT


@pytest.mark.parametrize("defect", DEFECTS, ids=lambda defect: defect.promise)
def test_a_defect_can_be_planted_and_caught(defect: Defect) -> None:
    """The code to replace occurs exactly once, and `make test` includes the test that must catch the defect."""
    assert (ROOT / defect.file).read_text().count(defect.old) == 1
    assert defect.old != defect.new
    assert defect.test in set().union(*map(list_test_functions, group_files(defect.group)))
