"""Encrypt the secrets with the program sops (https://getsops.io). The user's .sops.yaml lists the recipients.

The plain text goes through pipes, never through arguments or files.
"""

import subprocess
from pathlib import Path

from cluster_cli.base.errors import ClusterError

SUFFIX = ".sops.yml"
SECONDS = 120  # long, because a key service may wait for a confirmation by the user
YAML_BOTH_WAYS = ("--input-type", "yaml", "--output-type", "yaml")


class Sops:
    """Encrypts with the keys that the creation rules define for the file name."""

    def decrypt(self, sealed: bytes, path: Path) -> bytes:
        """Return the decrypted text of the file `path`. Raises ClusterError with the message of sops."""
        return run(path, ["--decrypt", *YAML_BOTH_WAYS, "/dev/stdin"], sealed, "opened")

    def encrypt(self, plain: bytes, path: Path) -> bytes:
        """Return the text, encrypted by the rules for `path`. --filename-override needs sops 3.9."""
        words = ["--encrypt", "--filename-override", str(path), *YAML_BOTH_WAYS, "/dev/stdin"]
        return run(path, words, plain, "sealed")

    def editor(self, path: Path) -> str:
        """Return the command to edit the file `path`."""
        return f"sops edit {path}"

    def texts(self) -> tuple[str, ...]:
        """Return no keys, because sops manages them."""
        return ()


def run(path: Path, words: list[str], text: bytes, what: str) -> bytes:
    """Return the output of sops for this input."""
    try:
        completed = subprocess.run(
            ["sops", *words], input=text, capture_output=True, cwd=path.parent, timeout=SECONDS, check=False
        )
    except FileNotFoundError:
        raise ClusterError(
            "the program sops is missing",
            where=str(path),
            why="the secrets of this cluster are encrypted with it",
            hint="install sops 3.9 or newer",
        ) from None
    except subprocess.TimeoutExpired:
        raise failed(path, what, f"sops did not end within {SECONDS} s") from None
    if completed.returncode != 0 or not completed.stdout.strip():
        lines = [line.strip() for line in completed.stderr.decode(errors="replace").splitlines() if line.strip()]
        raise failed(path, what, " ".join(lines[-3:]) or f"sops ended with code {completed.returncode}")
    return completed.stdout


def failed(path: Path, what: str, why: str) -> ClusterError:
    """Return the error with the message of sops."""
    return ClusterError(
        f"the secrets cannot be {what}",
        where=str(path),
        why=why,
        hint=f"test it: sops --decrypt {path}; .sops.yaml lists the recipients",
    )
