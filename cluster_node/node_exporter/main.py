"""Write metrics of this node's services to a file that node_exporter reads (its textfile collector).

Usage: metrics SETTINGS

The program checks once and exits, so that it uses no memory between checks. If the interval is short, it keeps
running for several checks, because starting it takes as long as a check. Metrics of a service that does not answer
are left out. An alert fires if all metrics are missing.
"""

import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.node_exporter import backends, certificates, databases, managed_files, runs, system
from cluster_node.node_exporter.metrics import Row, text

STAY_SECONDS = 15
FILE_CHECKS = 4  # managed files are read only every fourth time, as that costs as much as all other checks
KINDS: Mapping[str, Callable[[Any], Iterable[Row]]] = {
    "units": system.units,
    "clock": system.clock,
    "virtual_ips": system.virtual_ips,
    "backends": backends.reachable,
    "one_at_a_time": backends.selected,
    "runs": runs.rows,
    "databases": databases.rows,
}


def main() -> None:
    """Check repeatedly for up to STAY_SECONDS. systemd starts the program again after the interval."""
    began = time.monotonic()
    settings = read_json(sys.argv[1])
    check(settings)
    while time.monotonic() - began + settings["seconds"] < STAY_SECONDS:
        time.sleep(settings["seconds"])
        check(settings)


def check(settings: Mapping[str, Any]) -> None:
    """Write all metrics."""
    rows = [row for kind, rows_of in KINDS.items() if settings[kind] for row in rows_of(settings[kind])]
    parts = list(settings["textfiles"])
    if settings["certificates"]:
        parts.append(f"{settings['file']}.certificates")
        certificates.update(settings["certificates"], parts[-1], settings.get("certificate_names", ()))
    if settings["files"]:
        parts.append(f"{settings['file']}.files")
        managed_files.update(settings["files"], parts[-1], FILE_CHECKS * settings["seconds"])
    write_atomically(settings["file"], "".join([text(rows), *contents(parts)]), durable=False)


def contents(paths: Iterable[str]) -> Iterator[str]:
    """Yield the metrics that other programs have written. Skip the files that do not exist yet."""
    for path in paths:
        try:
            with open(path, encoding="utf-8") as file:
                yield file.read()
        except FileNotFoundError:
            continue
