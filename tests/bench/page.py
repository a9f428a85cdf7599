"""Write the page of figures from its template, and copy the rows that the README repeats."""

import json
import os
import platform
import re
import subprocess
from collections.abc import Mapping, Sequence
from datetime import date
from fnmatch import fnmatchcase
from pathlib import Path
from statistics import median

from jinja2 import StrictUndefined, Template

from tests.paths import ROOT

PAGE, README = ROOT / "docs/explanation/figures.md", ROOT / "README.md"
TEMPLATE = Path(__file__).with_name("figures.md.j2")
ROW = re.compile(r"^\| ([^|]+) \| ([^|]+) \|", re.MULTILINE)  # the first two cells
Results = Mapping[str, Sequence[str]]  # for each measurement, the lines that `report` has written


def rounded(value: float) -> str:
    """Return a number with two significant digits, or without decimals if it is larger."""
    return f"{value:,.{0 if value >= 9.95 else 1 if value >= 0.995 else 2}f}"


def figure(results: Results, measurement: str, pattern: str) -> str:
    """Return the median of the figures whose names match, with its unit. Raise LookupError if there are none."""
    found = [item for item in map(json.loads, results[measurement]) if fnmatchcase(item["name"], pattern)]
    if not found:
        raise LookupError(f"the measurement {measurement} has reported no figure `{pattern}`")
    return f"{rounded(median(item['value'] for item in found))} {found[0]['unit']}".replace(" /", "/")


def hardware() -> str:
    """Return the processors, memory, system and container engine of this machine."""
    model = re.search(r"^model name\s*: (.+)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    gibibytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    podman = subprocess.check_output(["podman", "--version"], text=True).split()[-1]
    return (
        f"{os.cpu_count()} cores ({model[1] if model else platform.machine()}) and {gibibytes:.0f} GiB of memory, "
        f"with {platform.freedesktop_os_release()['PRETTY_NAME']} and podman {podman}"
    )


def with_rows_of(page: str, readme: str) -> str:
    """Return the README, in which each row that begins like a row of the page has the figure of that row."""
    figures = {what: value for what, value in ROW.findall(page) if value[0].isdigit()}
    return ROW.sub(lambda row: f"| {row[1]} | {figures.get(row[1], row[2])} |", readme)


def write(results: Results) -> None:
    """Write the page, and update the README."""
    template = Template(TEMPLATE.read_text(), undefined=StrictUndefined, keep_trailing_newline=True)
    page = template.render(figure=lambda *key: figure(results, *key), hardware=hardware(), today=date.today())
    PAGE.write_text(page)
    README.write_text(with_rows_of(page, README.read_text()))
