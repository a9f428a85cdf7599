"""Plant defects in a copy of the checkout, and report those that no test catches.

Usage: make defects [GROUP=e2e/first]. GROUP is the beginning of a group's name, such as `unit` or `molecule`.

A defect is a deliberate bug. It names the test that must catch it, and the test group that contains that test.
`make test` must select that group after the defect's change.
All defects of a test group are planted together. A defect that would hide other defects is planted separately.
Only the tests that the defects name are run. The logs are in .test-logs/defects/.

Do not run `make defects` and `make test` at the same time. The `molecule` and `e2e` test groups create labs
(clusters of containers), and both commands would use the same labs.

Exit codes: 0 if all defects were caught, 1 if a defect was missed, 2 if there is no such group.
"""

import os
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from tests.defects.checkout import temporary_checkout
from tests.defects.defect import Defect
from tests.defects.defects import DEFECTS
from tests.defects.execution import is_selected, run_tests


def main(prefix: str) -> int:
    """Plant the defects of the groups whose names begin with `prefix`."""
    selected = [defect for defect in DEFECTS if defect.group.startswith(prefix)]
    if not selected:
        print(f"there is no group {prefix}; there are {', '.join(sorted({defect.group for defect in DEFECTS}))}")
        return 2
    by_group = [[d for d in selected if d.group == group] for group in dict.fromkeys(d.group for d in selected)]
    with ThreadPoolExecutor(int(os.environ.get("JOBS", "2"))) as pool:
        missed = [line for lines in pool.map(missed_in_group, by_group) for line in lines]
    print(f"\n{len(selected) - len(missed)} of {len(selected)} defects were caught", *missed, sep="\n")
    return 1 if missed else 0


def missed_in_group(defects: Sequence[Defect]) -> list[str]:
    """Plant the defects of a group in batches, one after another because they use the same lab."""
    batches = [
        [defect for defect in defects if not defect.alone],
        *([defect] for defect in defects if defect.alone),
    ]
    return [line for batch in batches if batch for line in find_missed_defects(batch)]


def find_missed_defects(defects: Sequence[Defect]) -> list[str]:
    """Plant defects of one group, run their tests, and return a line for each defect that was not caught.

    A defect counts as caught only if its test ran and failed. A skipped test, or an error in the test's setup,
    does not count.
    """
    group = defects[0].group
    with temporary_checkout() as checkout:
        for defect in defects:
            checkout.plant(defect)
        results = run_tests(checkout, group, [defect.test for defect in defects])
    missed = [
        f"not caught: {defect.promise} "
        f"({group}, {defect.test}: {' and '.join(sorted(results[defect.test])) or 'not run'})"
        for defect in defects
        if "failure" not in results[defect.test]
    ]
    missed += [f"{group} is not selected: {defect.promise}" for defect in defects if not is_selected(defect)]
    print(f"{group}: {len(defects)} planted", *missed, sep="\n  ", flush=True)
    return missed


if __name__ == "__main__":
    sys.exit(main(" ".join(sys.argv[1:])))
