"""Define the exit codes, and the exception for errors that are shown to the user."""

from enum import IntEnum


class Exit(IntEnum):
    """Exit codes of all commands (docs/reference/exit-codes.md)."""

    OK = 0
    FAILED = 1
    USAGE = 2
    CHANGES_PENDING = 3
    UNREACHABLE = 4
    VERIFY_FAILED = 5
    SERVICES_IN_USE = 6
    LOCKED = 75
    INTERRUPTED = 130


EXIT_CODE_TEXTS = {
    0: "done",
    3: "changes pending",
    4: "nodes unreachable",
    5: "verification failed",
    6: "nothing was changed: consent is needed",
    75: "lock unavailable or lost",
    130: "interrupted",
}


class ClusterError(Exception):
    """An error that the user can fix. Its message says what failed, where, why, and what to do next.

    Attributes:
        what: What failed, in one sentence without a full stop.
        where: The file, node or task that the error concerns.
        why: The cause, as reported by the program that failed.
        hint: The next step, with a command if there is one.
        code: The exit code of the command.
    """

    def __init__(
        self,
        what: str,
        *,
        where: str = "",
        why: str = "",
        hint: str = "",
        code: Exit = Exit.FAILED,
    ) -> None:
        super().__init__(what)
        self.what, self.where, self.why, self.hint, self.code = what, where, why, hint, code

    def __str__(self) -> str:
        """Return the parts that are not empty, one per line."""
        rows = (("where", self.where), ("why", self.why), ("next", self.hint))
        return "\n".join([self.what, *(f"  {label + ':':<6} {text}" for label, text in rows if text)])
