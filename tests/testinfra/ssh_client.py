"""An SSH client that logs in with newly created keys and certificates, including deliberately invalid ones."""

import re
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Lock
from typing import Any

from cluster_cli.nodes.ssh import argv
from cluster_cli.security.access.ssh_authority import Kind, SshAuthority, Terms, new_keypair, public_key_line, sign
from cluster_cli.security.secrets.store import Secrets

CERTIFICATE = "ssh-ed25519-cert-v01@openssh.com"
NODE_PRINCIPAL = "cluster-nodes"  # the principal in the certificates of nodes
SHOW_LIMITS = "exec sh -lc 'umask; ulimit -Hc; echo $TMOUT'"
# A test's login carries no secret, so it avoids the post-quantum key exchange, which is six times slower.
QUICK_KEY_EXCHANGE = "KexAlgorithms=^curve25519-sha256"
NEW_CONNECTION = (
    QUICK_KEY_EXCHANGE,
    "ControlPath=none",
    "ControlMaster=no",
    "BatchMode=yes",
    "ConnectTimeout=10",
    "IdentityAgent=none",
)
# Makes ssh offer only certificates and no plain keys, because the server allows only three attempts
# (MaxAuthTries). The debug log of ssh shows whether the server accepts a certificate.
CERTIFICATES_ONLY = f"PubkeyAcceptedAlgorithms={CERTIFICATE}"
READING_SECRETS = Lock()
# messages of ssh(1)
OFFERED, ACCEPTED = "Offering public key", "Server accepts key"
HOST_NAME, METHODS = "Server host certificate hostname", "Authentications that can continue"


@dataclass(frozen=True)
class UserCertificate:
    """A user certificate to create for a login test.

    Attributes:
        source: The only client address from which the certificate is valid, or "" for any.
        authority: The private key of a foreign certificate authority, or "" to use the cluster's.
    """

    principal: str
    life: timedelta = timedelta(minutes=2)
    source: str = ""
    authority: str = ""


@dataclass(frozen=True)
class Login:
    """The result of a login.

    Attributes:
        offered: The number of certificates that the client offered.
        accepted: The number of certificates that the server accepted.
        methods: The authentication methods that the server allows after a refusal.
        host_names: The names in the server's host certificate.
    """

    code: int
    output: str
    errors: str
    offered: int
    accepted: int
    methods: frozenset[str] = frozenset()
    host_names: frozenset[str] = frozenset()

    @property
    def refused(self) -> bool:
        """Return whether the server refused all certificates and allows no other method."""
        return self.offered > 0 == self.accepted and "Permission denied (publickey)" in self.errors


def authority_key(node: Any, kind: Kind) -> str:
    """Return the private key with which the node's cluster signs host or user certificates."""
    path = Path(node.vars["cluster_secrets"])
    with READING_SECRETS:
        return authority_keys(path, node.vars["cluster_name"], path.read_bytes() if path.exists() else b"")[kind]


@lru_cache(maxsize=1)
def authority_keys(path: Path, cluster: str, _content: bytes) -> dict[Kind, str]:
    """Return the signing keys. They are read once for each content of the file, because that can run sops."""
    authority = SshAuthority(Secrets.open(path, cluster), cluster)
    return {kind: authority.signing_key(kind) for kind in ("host", "user")}


def log_in(
    node: Any, user: str, certificates: Sequence[UserCertificate], *options: str, command: str = "echo in"
) -> Login:
    """Run a command on the node over a new connection. `options` are ssh options that override the defaults."""
    host_vars = {key: value for key, value in node.vars.items() if key != "ansible_ssh_private_key_file"}
    host = type(node)(node.name, node.address, node.groups, host_vars)
    with TemporaryDirectory() as folder:
        files = [
            file
            for number, certificate in enumerate(certificates)
            for file in create_identity(node, certificate, Path(folder) / str(number))
        ]
        words = argv(
            host,
            *(*options, *NEW_CONNECTION, *files, "IdentitiesOnly=yes", f"User={user}", "LogLevel=DEBUG2"),
        )
        result = subprocess.run(
            [*words, command], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False
        )
    offered, accepted = (len(re.findall(f"{words}: .*-CERT", result.stderr)) for words in (OFFERED, ACCEPTED))
    errors = "\n".join(line for line in result.stderr.splitlines() if not line.startswith("debug"))
    methods, names = (names_in_log(result.stderr, words) for words in (METHODS, HOST_NAME))
    return Login(result.returncode, result.stdout, errors, offered, accepted, methods, names)


def names_in_log(messages: str, prefix: str) -> frozenset[str]:
    """Return the comma-separated names in all messages of ssh(1) that begin with `prefix`."""
    return frozenset(
        name for match in re.findall(f"{prefix}: (.*)", messages) for name in match.strip().split(",")
    )


def log_in_to_node(node: Any) -> Login:
    """Log in to the account for logins between nodes. The node must present its own host certificate.

    The login also tests that the server refuses invalid certificates. ssh offers three user certificates in order:
    one for another address, one for another principal, and a valid one. ssh stops at the first certificate that
    the server accepts, so it offers all three only if the first two are refused. The remote command prints the
    umask, the core dump limit and the idle timeout.
    """
    certificates = [
        UserCertificate(NODE_PRINCIPAL, source="192.0.2.1"),
        UserCertificate("another-principal"),
        UserCertificate(NODE_PRINCIPAL),
    ]
    with TemporaryDirectory() as folder:
        trusted = Path(folder) / "known_hosts"
        trusted.write_text(f"@cert-authority * {public_key_line(authority_key(node, 'host'), '')}\n")
        options = (
            f"UserKnownHostsFile={trusted}",
            "GlobalKnownHostsFile=/dev/null",
            "StrictHostKeyChecking=yes",
            f"HostKeyAlgorithms={CERTIFICATE}",
            f"HostKeyAlias={node.name}",
        )
        return log_in(node, node.vars["ssh_trust_user"], certificates, *options, command=SHOW_LIMITS)


def create_identity(node: Any, certificate: UserCertificate, path: Path) -> tuple[str, str]:
    """Create a key and its certificate, and return them as options of ssh."""
    private, public = new_keypair("verification")
    addresses = frozenset({certificate.source} - {""})
    extensions = frozenset({"permit-pty"})
    terms = Terms("user", frozenset({certificate.principal}), certificate.life, addresses, extensions)
    authority = certificate.authority or authority_key(node, "user")
    signed = sign(authority, public, terms, "verification", datetime.now(UTC))
    path.touch(mode=0o600)
    path.write_text(private)
    Path(f"{path}-cert.pub").write_text(signed + "\n")
    return f"IdentityFile={path}", f"CertificateFile={path}-cert.pub"
