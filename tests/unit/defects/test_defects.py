"""The defects of `make defects` match the product and its tests."""

import pytest

from tests.defects.defect import Defect
from tests.defects.defects import DEFECTS
from tests.defects.groups import files_of, functions_in
from tests.paths import ROOT


@pytest.mark.parametrize("defect", DEFECTS, ids=lambda defect: defect.promise)
def test_a_defect_can_be_planted_and_caught(defect: Defect) -> None:
    """The text that the defect replaces occurs exactly once, and `make test` runs the test that must fail."""
    assert (ROOT / defect.file).read_text().count(defect.old) == 1
    assert defect.old != defect.new
    assert defect.test in set().union(*map(functions_in, files_of(defect.group)))
