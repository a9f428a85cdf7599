"""Keep the text output of an Ansible process, for error messages and for `--debug`."""

from collections import deque
from pathlib import Path
from typing import Any

from cluster_cli.base.files import open_private
from cluster_cli.security.secrets.redact import Redactor

MAX_OUTPUT_LINES = 200


class AnsibleOutput:
    """Redacts Ansible's output and remembers the last lines. With a path, it also writes all output there."""

    def __init__(self, path: Path | None, redact: Redactor) -> None:
        self._redact = redact
        self._lines: deque[str] = deque(maxlen=MAX_OUTPUT_LINES)
        self._file = open_private(path, "a") if path else None

    def __call__(self, raw: dict[str, Any]) -> None:
        """Store the output of one ansible-runner event."""
        if stdout := self._redact(str(raw.get("stdout") or "")):
            self._lines += stdout.splitlines()
            if self._file:
                self._file.write(stdout + "\n")
                self._file.flush()  # stages that run in parallel append to the same file

    def last(self) -> str:
        """Return the error text for a failure that no event explains.

        The text consists of the last lines that contain "ERROR". If there are none, it is the end of the output.
        """
        lines = [line.strip() for line in self._lines if line.strip()]
        errors = [line for line in lines if "ERROR" in line]
        return "\n".join((errors or lines)[-6:]) or "Ansible exited without a message"

    def __enter__(self) -> "AnsibleOutput":
        return self

    def __exit__(self, *_: object) -> None:
        if self._file:
            self._file.close()
