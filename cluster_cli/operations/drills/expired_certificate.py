"""Create an expired certificate and its key, with the file names that a node expects."""

from collections.abc import Mapping
from datetime import timedelta

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from cluster_cli.base.certificates import now, split_names
from cluster_cli.contract.certificate_files import folder
from cluster_cli.contract.host import Host
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.authority import Terms, private_key_pem, sign
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of

LIFETIME, AGE = timedelta(days=1), timedelta(days=2)


def expired_files(workspace: Workspace, host: Host, name: str) -> Mapping[str, str]:
    """Create a certificate that expired yesterday, and return the contents of its files by path."""
    spec = next(item for item in host.vars["certificates_wanted"] if item["name"] == name)
    names, addresses = split_names([*spec["names"], *spec["addresses"]])
    key = ec.generate_private_key(ec.SECP256R1())
    request = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([])).sign(key, SHA256())
    text = request.public_bytes(Encoding.PEM).decode()
    terms = Terms(names, addresses, spec["usage"], LIFETIME)
    chain = sign(tls_authority_of(workspace).issuing(), text, terms, now() - AGE)
    files = {"cert.pem": chain, "key.pem": private_key_pem(key)}
    files |= {"combined.pem": chain + private_key_pem(key)} if spec.get("combined") else {}
    return {f"{folder(name)}/{file}": content for file, content in files.items()}
