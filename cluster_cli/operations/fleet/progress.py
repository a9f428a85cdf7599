"""Store how far a rollout has come, so that the same command continues it."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path

from cluster_cli.base import files

FILE_NAME = "rollout.json"


@dataclass
class Progress:
    """An unfinished rollout.

    Attributes:
        command: The command for each cluster, without its consents.
        passed: For each cluster that has passed the check after its wave, the version of the files that it got.
        warnings: For each cluster, the alerts that fired before the rollout first changed it.
    """

    command: list[str]
    passed: dict[str, str] = field(default_factory=dict)
    warnings: dict[str, list[str]] = field(default_factory=dict)

    @classmethod
    def load(cls, state: Path, command: Sequence[str]) -> "Progress":
        """Return the progress of this command. Another command, or a damaged file, starts from the canary."""
        try:
            stored = cls(**json.loads((state / FILE_NAME).read_text(encoding="utf-8")))
        except (OSError, ValueError, TypeError):
            return cls(list(command))
        return stored if stored.command == list(command) else cls(list(command))

    def save(self, state: Path) -> None:
        """Write the file."""
        files.replace(state / FILE_NAME, json.dumps(asdict(self), indent=1).encode())


def finish(state: Path) -> None:
    """Forget the rollout, so that the next one reaches every cluster."""
    (state / FILE_NAME).unlink(missing_ok=True)
