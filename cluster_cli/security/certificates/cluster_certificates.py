"""Prepare a cluster's certificates before a run, and describe the certificates on its nodes."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.certificates import now
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.load import topology_error
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.authority import Scope
from cluster_cli.security.certificates.external import certificate_from_files, certificate_problems
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.certificates.status import certificate_names, certificate_rows, parse_output
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import server_certificates


def tls_authority_of(workspace: Workspace) -> TlsAuthority:
    """Return the cluster's TLS CA. Raises ClusterError (exit 2) if no node has certificates."""
    hosts = workspace.render().group("certificates")
    if not hosts:
        hint = "add `tls: {}` to a frontend, then run `cluster up`"
        raise ClusterError("no node has certificates", hint=hint, code=Exit.USAGE)
    scope = hosts[0].vars["certificates_scope"]
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    return TlsAuthority(
        secrets, workspace.topology.name, Scope(frozenset(scope["names"]), frozenset(scope["networks"]))
    )


def prepare_certificates(workspace: Workspace) -> None:
    """Check the operator's certificate files, and create or renew the CA, before any node is changed.

    Raises ClusterError if a certificate is invalid (exit 2), or if the root key is needed while it is offline.
    """
    refuse_bad_certificates(workspace)
    if workspace.render().group("certificates"):
        tls_authority_of(workspace).issuing()  # creates or renews the CA


def refuse_bad_certificates(workspace: Workspace) -> None:
    """If the operator's certificate files have problems, raise a TopologyError (exit 2) that lists them all."""
    if problems := list(certificate_file_problems(workspace)):
        raise topology_error(workspace.paths.topology, problems)


def certificate_file_problems(workspace: Workspace) -> Iterator[Problem]:
    """Yield the problems in the certificate files that the topology refers to."""
    path, name = workspace.paths.topology, workspace.topology.name
    for field, _, _, declared in server_certificates(workspace.topology):
        if not declared.certificate or not declared.key:
            continue
        try:
            certificate = certificate_from_files(
                resolve_path(path, declared.certificate), resolve_path(path, declared.key), name
            )
        except ClusterError as error:
            reason = f" ({error.why})" if error.why else ""
            yield Problem((*field, "certificate"), f"{error.what}: {error.where}{reason}", error.hint)
            continue
        for problem, solution in certificate_problems(certificate, declared.names, now()):
            yield Problem((*field, "certificate"), problem, solution)


def certificates_document(
    workspace: Workspace, inventory: Inventory, outputs: Mapping[str, str | None]
) -> dict[str, Any]:
    """Return the JSON document for `cluster certs`.

    `outputs` has each node's answer to the query for its certificates, or None if the node is unreachable.
    """
    timestamp = now()
    hosts = [host for host in inventory.hosts if certificate_names(host)]
    return {
        "schema_version": 1,
        "cluster": workspace.topology.name,
        "at": timestamp.isoformat(),
        "nodes": {
            host.name: certificate_rows(
                workspace.topology, host, parse_output(outputs[host.name] or ""), timestamp
            )
            for host in hosts
            if outputs.get(host.name) is not None
        },
        "unreachable": [host.name for host in hosts if outputs.get(host.name) is None],
        "warning": tls_authority_of(workspace).warning() if inventory.group("certificates") else "",
    }
