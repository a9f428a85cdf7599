"""The entry point of older editable installations, which do not know the package `commands`."""

from cluster_cli.commands.main import main

__all__ = ["main"]
