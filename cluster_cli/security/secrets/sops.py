"""Encrypt the secrets with the program sops (https://getsops.io). The user's .sops.yaml lists the recipients.

The plaintext is passed through pipes, never through arguments or files.
"""

import subprocess
from pathlib import Path

from cluster_cli.base.errors import ClusterError

SUFFIX = ".sops.yml"
TIMEOUT_SECONDS = 120  # long, because a key service may wait for the user to confirm
YAML_FORMAT_OPTIONS = ("--input-type", "yaml", "--output-type", "yaml")


class Sops:
    """Encrypts with the keys that the creation rules in .sops.yaml define for the file name."""

    def decrypt(self, ciphertext: bytes, path: Path) -> bytes:
        """Return the decrypted text of the file `path`. If sops fails, raise ClusterError with its message."""
        return run_sops(path, ["--decrypt", *YAML_FORMAT_OPTIONS, "/dev/stdin"], ciphertext, "decrypted")

    def encrypt(self, plaintext: bytes, path: Path) -> bytes:
        """Encrypt the text with the creation rules for `path`. This needs sops 3.9, for --filename-override."""
        args = ["--encrypt", "--filename-override", str(path), *YAML_FORMAT_OPTIONS, "/dev/stdin"]
        return run_sops(path, args, plaintext, "encrypted")

    def edit_arguments(self, path: Path) -> list[str]:
        """Return the command to edit the file `path`."""
        return ["sops", "edit", str(path)]

    def encryption_keys(self) -> tuple[str, ...]:
        """Return no keys, because sops manages them."""
        return ()


def run_sops(path: Path, args: list[str], text: bytes, action: str) -> bytes:
    """Run sops on `text`, and return its output. `action` is "encrypted" or "decrypted", for error messages."""
    try:
        completed = subprocess.run(
            ["sops", *args], input=text, capture_output=True, cwd=path.parent, timeout=TIMEOUT_SECONDS, check=False
        )
    except FileNotFoundError:
        raise ClusterError(
            "the program sops is missing",
            where=str(path),
            why="the secrets of this cluster are encrypted with it",
            hint="install sops 3.9 or newer",
        ) from None
    except subprocess.TimeoutExpired:
        raise sops_error(path, action, f"sops did not finish within {TIMEOUT_SECONDS} s") from None
    if completed.returncode != 0 or not completed.stdout.strip():
        lines = [line.strip() for line in completed.stderr.decode(errors="replace").splitlines() if line.strip()]
        raise sops_error(path, action, " ".join(lines[-3:]) or f"sops exited with code {completed.returncode}")
    return completed.stdout


def sops_error(path: Path, action: str, reason: str) -> ClusterError:
    """Return the error for a failed run of sops."""
    return ClusterError(
        f"the secrets cannot be {action}",
        where=str(path),
        why=reason,
        hint=f"test sops with `sops --decrypt {path}`; .sops.yaml lists the recipients",
    )
