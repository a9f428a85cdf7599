"""Measure a frontend or a database, and store the result in the directory of the run."""

import json
import time
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import Exit
from cluster_cli.base.files import write_private
from cluster_cli.operations.bench import targets
from cluster_cli.operations.bench.database import measure_database
from cluster_cli.operations.bench.frontend import measure_frontend
from cluster_cli.operations.bench.generator import refuse_missing
from cluster_cli.operations.bench.measure import Settings
from cluster_cli.operations.bench.report import to_html
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD, SCHEMA_VERSION
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.drills.consent import confirm_action, refuse_unhealthy
from cluster_cli.operations.drills.result import format_utc
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Measured
from cluster_cli.runs.run import Run, record_run

JSON_FILE, HTML_FILE = "bench.json", "bench.html"


@dataclass(frozen=True)
class BenchRequest:
    """The request to measure the target `name`. The other fields are the options of `cluster bench`."""

    name: str
    seconds: int
    connections: int
    path: str = "/"
    only_load: bool = False
    clients_on: str | None = None
    size: int | None = None
    force: bool = False
    yes: bool = False


def run_bench(workspace: Workspace, request: BenchRequest) -> Measured:
    """Check that the load may run, ask for confirmation if that is needed, and measure the target."""
    target = targets.find_target(targets.list_targets(workspace), request.name)
    host = workspace.host(request.clients_on) if request.clients_on else None
    if host:
        targets.refuse_serving_node(workspace.topology, target, host.name)
    settings = Settings(
        request.connections, request.seconds, host, request.only_load, targets.validate_path(request.path)
    )
    if not request.force:
        refuse_unhealthy(workspace, "the load")
    refuse_missing("sysbench" if target.database else "wrk", host)
    confirm_action(
        workspace, targets.confirmation_warning(target, only_load=request.only_load), force=False, yes=request.yes
    )
    arguments = {"target": request.name, "seconds": request.seconds, "connections": request.connections}
    stages = [NORMAL] if request.only_load or not target.balancer else [NORMAL, RELOAD, DRAIN]
    with record_run(workspace, "bench", stages, arguments=arguments) as run:
        document = bench(run, target, settings)
    return Measured(int(run.code), document, str(run.folder.path / HTML_FILE))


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
