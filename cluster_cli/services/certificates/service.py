"""Declare the certificate service. Certificates come from the cluster's CA, from ACME, or from the operator."""

from collections.abc import Iterator

from cluster_cli.base.keys import ecdsa_private_key, password
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.secret_names import ACME_ACCOUNT, TLS_ISSUING, TLS_ROOT
from cluster_cli.contract.service import Cluster, Role, Service, no_items
from cluster_cli.services.certificates.status import STATUS
from cluster_cli.services.certificates.variables import certificates_vars


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes whose services need certificates."""
    if variables := certificates_vars(cluster, node):
        yield Role("certificates", variables, ("certificates",))


CERTIFICATES = Service(
    name="certificates",
    title="Issue certificates",
    roles=("certificates",),
    on_node=on_node,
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
            why_not_rotatable="`cluster up` renews it in the last third of its lifetime",
        ),
        SecretDeclaration(
            ACME_ACCOUNT,
            "the cluster's account at the ACME service",
            ecdsa_private_key,
            needed_names=lambda topology: [ACME_ACCOUNT] if topology.certificates.acme else [],
            stages=("load_balancer",),
            why_not_rotatable="it identifies the account at the ACME service",
        ),
    ),
    status=(STATUS,),
)
