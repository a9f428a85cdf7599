"""Write metrics of this node's services to a file that node_exporter reads (its textfile collector).

Usage: metrics SETTINGS

A check collects all metrics once. The program normally runs one check and exits, so that it uses no memory between
checks. If the interval between checks is short, the program does several checks before it exits, because starting
the program takes as much time as a check. If a service does not respond, that service's metrics are left out. An
alert fires if all metrics are missing.
"""

import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.metrics import Sample, metric_lines
from cluster_node.node_exporter import backends, certificates, databases, managed_files, runs, system
from cluster_node.node_exporter.metrics import HELP

MAX_RUN_SECONDS = 15
# The files that `cluster` manages are checked for changes only at every fourth check, because reading them takes
# as much time as the rest of a check.
FILE_CHECK_EVERY = 4
COLLECTORS: Mapping[str, Callable[[Any], Iterable[Sample]]] = {
    "units": system.unit_rows,
    "clock": system.clock_rows,
    "virtual_ips": system.virtual_ip_rows,
    "backends": backends.reachability_rows,
    "one_at_a_time": backends.active_server_rows,
    "runs": runs.rows,
    "databases": databases.rows,
}


def main() -> None:
    """Check repeatedly for up to MAX_RUN_SECONDS. systemd starts the program again after the interval."""
    started = time.monotonic()
    settings = read_json(sys.argv[1])
    check(settings)
    while time.monotonic() - started + settings["seconds"] < MAX_RUN_SECONDS:
        time.sleep(settings["seconds"])
        check(settings)


def check(settings: Mapping[str, Any]) -> None:
    """Collect all metrics, and write them to the file."""
    rows = [row for kind, collect in COLLECTORS.items() if settings[kind] for row in collect(settings[kind])]
    textfiles = list(settings["textfiles"])
    if settings["certificates"]:
        textfiles.append(f"{settings['file']}.certificates")
        certificates.update(settings["certificates"], textfiles[-1], settings.get("certificate_names", ()))
    if settings["files"]:
        textfiles.append(f"{settings['file']}.files")
        managed_files.update(settings["files"], textfiles[-1], FILE_CHECK_EVERY * settings["seconds"])
    write_atomically(
        settings["file"],
        "".join([*metric_lines("cluster", rows, HELP), *read_textfiles(textfiles)]),
        durable=False,
    )


def read_textfiles(paths: Iterable[str]) -> Iterator[str]:
    """Yield the metrics that other programs have written. Skip the files that do not exist yet."""
    for path in paths:
        try:
            with open(path, encoding="utf-8") as file:
                yield file.read()
        except FileNotFoundError:
            continue
