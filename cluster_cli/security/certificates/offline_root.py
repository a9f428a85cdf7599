"""Keep the root CA's key offline, in an ansible-vault file with its own passphrase."""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.vault import can_decrypt, decrypt, encrypt


def take_offline(authority: TlsAuthority, file: Path, passphrase: str) -> None:
    """Write the root key to the file, check the file, and then remove the key from the secrets."""
    root = authority.root()
    write_key_file(file, encrypt(root.to_pem().encode(), passphrase.encode()))
    if read_key_file(file, passphrase) != root.to_pem():
        raise ClusterError(
            "the file was not written correctly", where=str(file), hint="try another storage device"
        )
    authority.remove_root_key()


def write_key_file(file: Path, content: bytes) -> None:
    """Write a file that only its owner can read. Raises ClusterError if that fails."""
    try:
        replace(file, content)
    except OSError as error:
        raise ClusterError(
            "the file cannot be written",
            where=str(file),
            why=error.strerror or str(error),
            hint="choose another file; nothing was changed",
        ) from None


def bring_online(authority: TlsAuthority, file: Path, passphrase: str) -> None:
    """Read the root key from the file, and add it to the secrets.

    Raises ClusterError if the passphrase is wrong, or if the file belongs to another cluster.
    """
    authority.add_root_key(read_key_file(file, passphrase), str(file))


def read_key_file(file: Path, passphrase: str) -> str:
    """Return the decrypted text of the file."""
    ciphertext = file.read_bytes()
    # The first release of `cluster` treated a byte order mark (BOM) in the passphrase file as part of the
    # passphrase. To read key files from that release, also try the passphrase with a BOM.
    passphrase_with_bom = passphrase.encode("utf-8-sig")
    try:
        return decrypt(
            ciphertext,
            passphrase_with_bom if can_decrypt(ciphertext, passphrase_with_bom) else passphrase.encode(),
            file,
        ).decode()
    except ClusterError as error:
        hint = "try the passphrase again, or another copy of the file"
        raise ClusterError("the root key cannot be read", where=str(file), why=error.why, hint=hint) from None


def refuse_to_overwrite(file: Path) -> None:
    """Raise ClusterError (exit 2) if the file exists: it might hold the only copy of another root key."""
    if file.exists():
        raise ClusterError("the file already exists", where=str(file), hint="choose another name", code=Exit.USAGE)
