"""Report what a test has measured, such as the length of an outage. `make bench` shows these figures.

Times depend on the machine and on its load, so tests report them. Only an outage has a limit, a generous one.
"""

import json
import math
import os
from pathlib import Path

FILE_VARIABLE = "CLUSTER_FIGURES"
TOLERANCE = 5  # an outage may be this many times as long as on an idle machine
LEAST_LIMIT = 10  # seconds; a busy machine can stall for some seconds, however short the aim is


def report(name: str, value: float, unit: str, aim: float | None = None) -> None:
    """Print a figure. If $CLUSTER_FIGURES names a file, also append the figure to it as a line of JSON.

    Args:
        name: What was measured. It must make sense without the name of the test.
        aim: The value that the figure should not exceed on an idle machine.
    """
    value = round(value, 3)
    print(f"{name}: {value:g} {unit}{'' if aim is None else f' (aim: at most {aim:g})'}", flush=True)
    if path := os.environ.get(FILE_VARIABLE):
        with Path(path).open("a", encoding="utf-8") as file:
            file.write(json.dumps({"name": name, "value": value, "unit": unit, "aim": aim}) + "\n")


def report_outage(name: str, seconds: float, aim: float | None) -> None:
    """Report how long clients had no service, and fail if that is far above the aim."""
    report(name, seconds, "s", aim)
    limit = math.inf if aim is None else max(LEAST_LIMIT, TOLERANCE * aim)
    assert seconds <= limit, f"{name}: {seconds:.1f} s; the limit is {limit:g} s"
