"""Read a passphrase from a file, or ask the user for it."""

from pathlib import Path

import click

from cluster_cli.base.errors import ClusterError, Exit

MIN_PASSPHRASE_LENGTH = 12


def read_passphrase(file: Path | None, *, confirm: bool) -> str:
    """Return the first line of `file` as the passphrase. If `file` is None, ask the user for the passphrase.

    Set `confirm` for a new passphrase. The prompt then asks for it twice, and a passphrase that is too short
    raises ClusterError (exit 2).
    """
    if file:
        text = read_first_line(file)
    else:
        text = click.prompt("passphrase for the file", hide_input=True, confirmation_prompt=confirm, err=True)
    if confirm and len(text) < MIN_PASSPHRASE_LENGTH:
        raise ClusterError(
            "the passphrase is too short",
            why=f"it has only {len(text)} characters, so an attacker with the encrypted file could guess it",
            hint=f"use at least {MIN_PASSPHRASE_LENGTH} characters",
            code=Exit.USAGE,
        )
    return str(text)


def read_first_line(file: Path) -> str:
    """Return the first line of a file, without a byte order mark. Raises ClusterError if the file is not UTF-8."""
    try:
        return file.read_text(encoding="utf-8-sig").partition("\n")[0]
    except UnicodeDecodeError:
        raise ClusterError(f"{file} is not UTF-8 text", hint="save it as UTF-8", code=Exit.USAGE) from None
