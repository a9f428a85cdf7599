"""Define the result of a command that ran on a node."""

import json
from dataclasses import dataclass


@dataclass(frozen=True)
class Outcome:
    """The exit code and output of a command."""

    rc: int
    stdout: str
    stderr: str

    def json[T](self, default: T) -> T:
        """Parse stdout as JSON. Return `default` if the command failed or printed no JSON of `default`'s type."""
        try:
            value = json.loads(self.stdout) if self.rc == 0 else default
        except ValueError:
            return default
        return value if isinstance(value, type(default)) else default


NOT_RUN = Outcome(255, "", "")  # the outcome of a command that was not run
