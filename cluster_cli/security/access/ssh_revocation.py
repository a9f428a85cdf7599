"""Build the list of revoked SSH certificates and keys, in OpenSSH's binary format (PROTOCOL.krl)."""

import subprocess
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory

from cluster_cli.base.errors import ClusterError

FINGERPRINT_PREFIX = "SHA256:"
# The bytes of the list that hold its creation time. They follow the magic number, the format and the version.
CREATION_TIME_BYTES = slice(20, 28)


def revocation_list(revoked: Iterable[str], authorities: Iterable[str]) -> bytes:
    """Return the revocation list that ssh-keygen(1) creates, with its creation time set to zero.

    Args:
        revoked: Certificate IDs, and key fingerprints in the format "SHA256:...". A revoked key is refused whether
            or not it is presented with a certificate.
        authorities: The public keys of the CAs. Each certificate ID is revoked for every CA.
    """
    lines = "".join(
        f"{'hash' if entry.startswith(FINGERPRINT_PREFIX) else 'id'}: {entry}\n" for entry in sorted(revoked)
    )
    with TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "wishes").write_text(lines)
        for number, authority in enumerate(authorities):
            (folder / "authority").write_text(authority + "\n")
            ssh_keygen(folder, "-k", *(["-u"] if number else []), "-f", "list", "-s", "authority", "wishes")
        content = bytearray((folder / "list").read_bytes())
    content[CREATION_TIME_BYTES] = bytes(8)
    return bytes(content)


def ssh_keygen(folder: Path, *args: str) -> None:
    """Run ssh-keygen in a directory. Raises ClusterError with its message if it fails."""
    result = subprocess.run(
        ["ssh-keygen", "-q", *args], cwd=folder, capture_output=True, text=True, errors="replace", check=False
    )
    if result.returncode != 0:
        raise ClusterError(
            "the list of revoked certificates cannot be created",
            where="access.revoked in the topology",
            why=" ".join(result.stderr.split()),
            hint="each entry must be a certificate ID or a key fingerprint (SHA256:...)",
        )
