"""Ask for a passphrase."""

from pathlib import Path

import click

from cluster_cli.base.errors import ClusterError, Exit

SHORTEST_PASSPHRASE = 12


def passphrase(file: Path | None, *, confirm: bool) -> str:
    """Return a passphrase: the first line of a file, or what the user types.

    With `confirm`, the passphrase is a new one: the user types it twice, and ClusterError (exit 2) is raised if it
    is too short.
    """
    if file:
        text = first_line(file)
    else:
        text = click.prompt("passphrase for the file", hide_input=True, confirmation_prompt=confirm, err=True)
    if confirm and len(text) < SHORTEST_PASSPHRASE:
        raise ClusterError(
            "the passphrase is too short",
            why=f"it has {len(text)} characters, which an attacker with the file could guess",
            hint=f"use at least {SHORTEST_PASSPHRASE} characters",
            code=Exit.USAGE,
        )
    return str(text)


def first_line(file: Path) -> str:
    """Return the first line of a file, without a byte order mark. Raises ClusterError if it is not UTF-8."""
    try:
        return file.read_text(encoding="utf-8-sig").partition("\n")[0]
    except UnicodeDecodeError:
        raise ClusterError(f"{file} is not UTF-8 text", hint="save it as UTF-8", code=Exit.USAGE) from None
