"""Keep the root CA's key offline, in an ansible-vault file with its own passphrase."""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.vault import decrypt, encrypt, opens


def take_offline(authority: TlsAuthority, file: Path, passphrase: str) -> None:
    """Write the root's key to the file, check the file, and then remove the key from the secrets."""
    root = authority.root()
    write(file, encrypt(root.text().encode(), passphrase.encode()))
    if read(file, passphrase) != root.text():
        raise ClusterError("the file was not written correctly", where=str(file), hint="try another medium")
    authority.remove_root_key()


def write(file: Path, content: bytes) -> None:
    """Write a private file. Raises ClusterError if that fails."""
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
    """Add the root's key to the secrets.

    Raises ClusterError if the passphrase is wrong, or if the file belongs to another cluster.
    """
    authority.add_root_key(read(file, passphrase), str(file))


def read(file: Path, passphrase: str) -> str:
    """Return the decrypted text of the file."""
    sealed = file.read_bytes()
    marked = passphrase.encode("utf-8-sig")  # the first release kept the byte order mark of a passphrase file
    try:
        return decrypt(sealed, marked if opens(sealed, marked) else passphrase.encode(), file).decode()
    except ClusterError as error:
        hint = "try the passphrase again, or another copy of the file"
        raise ClusterError("the root's key cannot be read", where=str(file), why=error.why, hint=hint) from None


def refuse_to_overwrite(file: Path) -> None:
    """Raise ClusterError (exit 2) if the file exists: it may be the only copy of another root."""
    if file.exists():
        raise ClusterError("the file already exists", where=str(file), hint="choose another name", code=Exit.USAGE)
