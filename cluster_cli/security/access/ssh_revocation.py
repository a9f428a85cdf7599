"""The list of revoked SSH certificates and keys, in OpenSSH's binary format (PROTOCOL.krl)."""

import subprocess
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory

from cluster_cli.base.errors import ClusterError

FINGERPRINT = "SHA256:"
# the bytes of the creation time, which follow the magic number, the format and the version
GENERATED = slice(20, 28)


def revocation_list(revoked: Iterable[str], authorities: Iterable[str]) -> bytes:
    """Return the revocation list that ssh-keygen(1) creates, with its creation time set to zero.

    Args:
        revoked: Certificate IDs, and key fingerprints in the format "SHA256:...". A key is revoked both with and
            without a certificate.
        authorities: The public keys of the certificate authorities. Each certificate ID is revoked for all of
            them.
    """
    lines = "".join(f"{'hash' if entry.startswith(FINGERPRINT) else 'id'}: {entry}\n" for entry in sorted(revoked))
    with TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "wishes").write_text(lines)
        for number, authority in enumerate(authorities):
            (folder / "authority").write_text(authority + "\n")
            ssh_keygen(folder, "-k", *(["-u"] if number else []), "-f", "list", "-s", "authority", "wishes")
        content = bytearray((folder / "list").read_bytes())
    content[GENERATED] = bytes(8)
    return bytes(content)


def ssh_keygen(folder: Path, *words: str) -> None:
    """Run ssh-keygen in a directory. Raises ClusterError with its message if it fails."""
    done = subprocess.run(["ssh-keygen", "-q", *words], cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise ClusterError(
            "the list of revoked certificates cannot be created",
            where="access.revoked in the topology",
            why=" ".join(done.stderr.split()),
            hint="an entry is the ID of a certificate, or a fingerprint (SHA256:...) of a key",
        )
