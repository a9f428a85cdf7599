"""Plant defects in a copy of the checkout, and report those that no test catches.

Usage: make defects [GROUP="e2e first"]. GROUP is the beginning of a group's name, such as `unit` or `molecule`.

All defects of a group are planted at once, except those that would hide others.
Each defect names a test, and only those tests run.
Groups with nodes create the same labs as `make test`, so do not run the two commands at the same time.

Exit codes: 0 all defects were caught, 1 one was not, 2 there is no such group.
"""

import sys
from collections import defaultdict
from collections.abc import Iterable, Sequence

from tests.defects.checkout import copied
from tests.defects.defect import Defect
from tests.defects.defects import DEFECTS
from tests.defects.execution import outcomes


def main(wanted: str) -> int:
    """Plant the defects of the groups that begin with `wanted`."""
    chosen = [defect for defect in DEFECTS if defect.group.startswith(wanted)]
    if not chosen:
        print(f"there is no group {wanted}; there are {', '.join(sorted({each.group for each in DEFECTS}))}")
        return 2
    missed = [line for run in runs(chosen) for line in not_caught(run)]
    print(f"\n{len(chosen) - len(missed)} of {len(chosen)} defects were caught", *missed, sep="\n")
    return 1 if missed else 0


def runs(defects: Iterable[Defect]) -> list[list[Defect]]:
    """Split the defects into batches. The defects of a batch are planted together."""
    found: defaultdict[object, list[Defect]] = defaultdict(list)
    for defect in defects:
        found[defect if defect.alone else defect.group].append(defect)
    return list(found.values())


def not_caught(defects: Sequence[Defect]) -> list[str]:
    """Plant defects of one group, run their tests, and return a line for each defect that was not caught.

    Only a failed test catches a defect. A test that did not start says nothing about it.
    """
    group = defects[0].group
    print(f"\n=== {group}: {len(defects)} defects", flush=True)
    with copied() as checkout:
        for defect in defects:
            checkout.plant(defect)
        found = outcomes(checkout, group, [defect.test for defect in defects])
    return [
        f"not caught: {each.promise} ({group}, {each.test}: {' and '.join(sorted(found[each.test])) or 'not run'})"
        for each in defects
        if "failure" not in found[each.test]
    ]


if __name__ == "__main__":
    sys.exit(main(" ".join(sys.argv[1:])))
