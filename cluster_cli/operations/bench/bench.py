"""Measure a frontend or a database, and store the result in the directory of the run."""

import json
import time
from typing import Any

from cluster_cli.base.errors import Exit
from cluster_cli.base.files import write_private
from cluster_cli.operations.bench.database import measure_database
from cluster_cli.operations.bench.frontend import measure_frontend
from cluster_cli.operations.bench.measure import Settings
from cluster_cli.operations.bench.report import to_html
from cluster_cli.operations.bench.result import SCHEMA_VERSION
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.drills.result import format_utc
from cluster_cli.runs.run import Run

JSON_FILE, HTML_FILE = "bench.json", "bench.html"


def bench(run: Run, target: Target, settings: Settings) -> dict[str, Any]:
    """Measure a target, and return the JSON document of the result.

    If more requests fail than the topology's `slo` allows, `run` is marked as failed.
    """
    start_time = time.time()
    result = (measure_database if target.database else measure_frontend)(run, target, settings)
    slo = run.workspace.topology.slo
    run.code = Exit.FAILED if result.exceeds(slo.failed_requests) else Exit.OK
    document = {
        "schema_version": SCHEMA_VERSION,
        "cluster": run.workspace.topology.name,
        "run": run.folder.name,
        "began": format_utc(start_time),
        "target": target.name,
        "address": target.address,
        "clients_on": settings.host.name if settings.host else None,
        "connections": settings.connections,
        "seconds": settings.seconds,
        "objective": slo.failed_requests,
        "passed": run.code == Exit.OK,
        **result.document(),
    }
    write_private(run.folder.path / JSON_FILE, json.dumps(document, indent=1))
    write_private(run.folder.path / HTML_FILE, to_html(document))
    return document
