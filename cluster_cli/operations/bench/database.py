"""Measure a database with transactions in a temporary schema, which is removed at the end."""

from collections.abc import Mapping
from datetime import timedelta
from functools import partial

from cluster_cli.base.certificates import now, to_pem
from cluster_cli.control import drill_client
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.operations.bench import sysbench
from cluster_cli.operations.bench.measure import Settings, measure
from cluster_cli.operations.bench.result import Measurement
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.drills.declared_clients import prepared
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.series import GUARD_LOG
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.security.certificates.authority import private_key_pem
from cluster_cli.security.certificates.client import client_certificate
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.services.database import drills

CERTIFICATE_LIFETIME = timedelta(hours=1)


def measure_database(run: Run, target: Target, settings: Settings) -> Measurement:
    """Run transactions on the node that accepts writes."""
    workspace, name = run.workspace, target.database
    with (
        Guard(workspace, run.folder.path / GUARD_LOG) as guard,
        prepared(drill_client.control_of(workspace, drills.client(workspace.topology, name)), guard) as client,
    ):
        live = LiveDatabase(name, workspace.topology.databases[name], workspace)
        address = client["addresses"][0] if target.balancer else live.address(find_writer(live))
        files = sysbench_files(workspace, client, address)
        sysbench.prepare(files, settings.host)
        send_load = partial(
            sysbench.run_load, files, settings.host, connections=settings.connections, seconds=settings.seconds
        )
        result = measure(run, target, settings, send_load)
    result.notes += guard.new_failures()
    return result


def sysbench_files(workspace: Workspace, client: drill_client.Settings, address: str) -> Mapping[str, str]:
    """Return sysbench's configuration and TLS files as text, keyed by the file names that sysbench expects."""
    issuer = tls_authority_of(workspace).issuing()
    cluster = workspace.topology.name
    key, certificate = client_certificate(issuer, cluster, "cluster bench", now(), CERTIFICATE_LIFETIME)
    return {
        sysbench.CONFIG: sysbench.config_text(
            address, client["port"], client["user"], client["password"], client["schema"]
        ),
        "client-key.pem": private_key_pem(key),
        "client-cert.pem": to_pem([certificate, issuer.certificate]),
        "cacert.pem": client["root_certificate"],
    }
