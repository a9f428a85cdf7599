"""Run groups of tests, and show each figure that they report beside its aim.

Usage: python -m tests.bench.figures GROUP ...

Name drills. Other groups take shortcuts, which change the figures. The exit code is 1 if an aim is missed.
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterable, Iterator
from statistics import median

from tests.figures import FILE_VARIABLE
from tests.paths import ROOT

MISSED = ", MISSED"


def table(lines: Iterable[str]) -> Iterator[str]:
    """Yield a line for each figure. A figure that was measured several times shows its median and its maximum."""
    values: defaultdict[tuple[str, str, float | None], list[float]] = defaultdict(list)
    for figure in map(json.loads, lines):
        values[figure["name"], figure["unit"], figure["aim"]].append(figure["value"])
    for (name, unit, aim), found in values.items():
        spread = f" (median of {len(found)}, at most {max(found):g})" if len(found) > 1 else ""
        verdict = "" if aim is None else f"; aim {aim:g}{MISSED * (max(found) > aim)}"
        yield f"{name}: {median(found):g} {unit}{spread}{verdict}"


def main(groups: list[str]) -> int:
    signal.signal(signal.SIGINT, lambda *_: None)  # the runner removes its labs, and the figures so far are shown
    with tempfile.NamedTemporaryFile("r", encoding="utf-8") as file:
        env = os.environ | {FILE_VARIABLE: file.name, "JOBS": "1"}
        code = subprocess.run(["scripts/test", *groups], cwd=ROOT, env=env, check=False).returncode
        figures = list(table(file))
    print("\n=== figures", *figures, sep="\n")
    return code or int(any(line.endswith(MISSED) for line in figures))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
