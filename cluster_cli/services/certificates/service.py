"""Declare the certificate service. Certificates come from the cluster's CA, from ACME, or from the operator."""

from collections.abc import Iterator, Sequence

from cluster_cli.base.keys import password, rsa_private_key
from cluster_cli.contract.acme import account_secret, requested_certificates
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.secret_names import ACME_ACCOUNT, TLS_ISSUING, TLS_ROOT
from cluster_cli.contract.service import Cluster, Role, Service, no_items
from cluster_cli.services.certificates.renewal import renewal_vars
from cluster_cli.services.certificates.ssh_status import SSH_STATUS
from cluster_cli.services.certificates.status import STATUS
from cluster_cli.services.certificates.variables import certificates_vars

RENEWAL_UNITS = ("cluster-renew.timer",)


def on_node_last(cluster: Cluster, node: str, roles: Sequence[Role]) -> Iterator[Role]:
    """Yield the role for nodes whose services need certificates."""
    if variables := certificates_vars(cluster, node):
        variables |= renewal_vars(cluster, node, roles)
        packages = ("certificates", *(["certificates/acme"] if "certificates_acme" in variables else []))
        yield Role("certificates", variables, packages, controls=RENEWAL_UNITS)


CERTIFICATES = Service(
    name="certificates",
    title="Issue certificates",
    roles=("certificates",),
    on_node_last=on_node_last,
    secrets=(
        SecretDeclaration(
            TLS_ROOT,
            "the root CA of all TLS certificates; `cluster certs take-offline` moves it offline",
            password,
            needed_names=no_items,
            stages=("certificates",),
            why_not_rotatable="clients trust this root; `cluster certs` manages it",
        ),
        SecretDeclaration(
            TLS_ISSUING,
            "signs the certificates of the services",
            password,
            needed_names=no_items,
            stages=("certificates",),
            why_not_rotatable="`cluster up` renews it after half of its lifetime",
        ),
        SecretDeclaration(
            f"{ACME_ACCOUNT}.<key>",
            "a load balancer's account at the ACME service",
            rsa_private_key,
            needed_names=lambda topology: [
                account_secret(topology, row.balancer) for row in requested_certificates(topology)
            ],
            stages=("certificates", "load_balancer"),
            why_not_rotatable="it identifies the account at the ACME service",
            leak_hint="remove it with `cluster secrets edit`, and `cluster up` creates a new account",
        ),
    ),
    status=(STATUS, SSH_STATUS),
    stop_if_removed=RENEWAL_UNITS,
    not_in_twin={
        "certificates from ACME or from files": (
            "certificates.acme",
            *(
                f"load_balancers.*.frontends.*.tls{place}.{field}"
                for place in ("", ".certificates.*")
                for field in ("acme", "certificate", "key")
            ),
        )
    },
)
