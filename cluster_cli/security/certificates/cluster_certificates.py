"""Prepare the certificates of a cluster, and describe those on its nodes."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.load import topology_error
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.authority import Scope
from cluster_cli.security.certificates.external import certificate_from_files, certificate_problems
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.certificates.reading import now
from cluster_cli.services.certificates.status import read_answer, rows
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import server_certificates


def tls_authority_of(workspace: Workspace) -> TlsAuthority:
    """Return the cluster's TLS authority. Raises ClusterError (exit 2) if no node has certificates."""
    hosts = workspace.render().group("certificates")
    if not hosts:
        hint = "give a frontend `tls: {}`, then: cluster up"
        raise ClusterError("no node has certificates", hint=hint, code=Exit.USAGE)
    scope = hosts[0].vars["certificates_scope"]
    secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name)
    return TlsAuthority(
        secrets, workspace.topology.name, Scope(frozenset(scope["names"]), frozenset(scope["networks"]))
    )


def prepare_certificates(workspace: Workspace) -> None:
    """Check certificates from files, and create or renew the authority, before any node is changed.

    Raises ClusterError if a certificate is invalid (exit 2), or if the root key is needed, but is stored offline.
    """
    refuse_bad_certificates(workspace)
    if workspace.render().group("certificates"):
        tls_authority_of(workspace).issuing()  # creates or renews the authority


def refuse_bad_certificates(workspace: Workspace) -> None:
    """Raise TopologyError (exit 2) with all problems of certificates from files."""
    if problems := list(problems_of_files(workspace)):
        raise topology_error(workspace.paths.topology, problems)


def problems_of_files(workspace: Workspace) -> Iterator[Problem]:
    """Yield the problems of the certificates that the topology takes from files."""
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


def document(workspace: Workspace, inventory: Inventory, answers: Mapping[str, str | None]) -> dict[str, Any]:
    """Return the document of `cluster certs`. `answers` has each node's output, or None if it did not answer."""
    moment = now()
    hosts = inventory.group("certificates")
    return {
        "schema_version": 1,
        "cluster": workspace.topology.name,
        "at": moment.isoformat(),
        "nodes": {
            host.name: rows(host, read_answer(answers[host.name] or ""), moment)
            for host in hosts
            if answers.get(host.name) is not None
        },
        "unreachable": [host.name for host in hosts if answers.get(host.name) is None],
        "warning": tls_authority_of(workspace).warning() if hosts else "",
    }
