"""Re-export `main` for older editable installations, whose entry point is this module rather than `commands`."""

from cluster_cli.commands.main import main

__all__ = ["main"]
