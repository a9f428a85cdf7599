"""The result of a command on a node."""

import json
from dataclasses import dataclass
from typing import TypeVar

T = TypeVar("T")


@dataclass(frozen=True)
class Outcome:
    """The exit code and output of a command."""

    rc: int
    stdout: str
    stderr: str

    def json(self, otherwise: T) -> T:
        """Return the printed JSON; `otherwise` if the command failed or printed no JSON of `otherwise`'s type."""
        try:
            found = json.loads(self.stdout) if self.rc == 0 else otherwise
        except ValueError:
            return otherwise
        return found if isinstance(found, type(otherwise)) else otherwise


NOT_RUN = Outcome(255, "", "")  # the outcome of a command that was not run
