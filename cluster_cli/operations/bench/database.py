"""Measure a database with transactions in a temporary schema, which is removed at the end."""

from collections.abc import Mapping
from datetime import timedelta
from functools import partial

from cluster_cli.databases.live import Live
from cluster_cli.databases.shell import writer
from cluster_cli.operations.bench import sysbench
from cluster_cli.operations.bench.measure import Settings, measure
from cluster_cli.operations.bench.result import Measured
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.operations.drills.database_clients import database_clients
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.series import LOG
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.security.certificates.authority import private_text
from cluster_cli.security.certificates.client import client_certificate
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.services.certificates.reading import now, to_text

CERTIFICATE_LIFE = timedelta(hours=1)


def measure_database(run: Run, target: Target, settings: Settings) -> Measured:
    """Run transactions on the node that takes writes."""
    workspace, name = run.workspace, target.database
    with (
        Guard(workspace, run.folder.path / LOG) as guard,
        database_clients(workspace, guard, [name]) as (client,),
    ):
        live = Live(name, workspace.topology.databases[name], workspace)
        address = client["addresses"][0] if target.balancer else live.address(writer(live))
        files = files_for(workspace, client, address)
        sysbench.prepare(files, settings.host)
        load = partial(
            sysbench.load, files, settings.host, connections=settings.connections, seconds=settings.seconds
        )
        found = measure(run, target, settings, load)
    found.notes += guard.new_failures()
    return found


def files_for(workspace: Workspace, client: ClientSettings, address: str) -> Mapping[str, str]:
    """Return the files for sysbench by name: its options, and the certificates under the names that it expects."""
    issuing = tls_authority_of(workspace).issuing()
    cluster = workspace.topology.name
    key, certificate = client_certificate(issuing, cluster, "cluster bench", now(), CERTIFICATE_LIFE)
    return {
        sysbench.CONFIG: sysbench.config(
            address, client["port"], client["user"], client["password"], client["schema"]
        ),
        "client-key.pem": private_text(key),
        "client-cert.pem": to_text([certificate, issuing.certificate]),
        "cacert.pem": client["root_certificate"],
    }
