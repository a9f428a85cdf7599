"""The result of a run in a few words, and its colour."""

from cluster_cli.base.errors import Exit

RECENT_RUNS = 20  # number of runs that nodes store and the status page shows
WORDS: dict[int | None, str] = {
    None: "no end",  # the run was killed before it recorded an exit code
    Exit.OK: "ok",
    Exit.CHANGES_PENDING: "changes pending",
    Exit.UNREACHABLE: "node unreachable",
    Exit.VERIFY_FAILED: "verify failed",
    Exit.SERVICES_IN_USE: "services in use",
    Exit.INTERRUPTED: "interrupted",
}
FAILED = "failed"  # any other exit code
TONES = {"ok": "ok", "changes pending": "ok", "interrupted": "warn", "no end": "warn"}  # any other result is "bad"


def result(code: int | None) -> str:
    """Return the result of a run in words, from its exit code. The code is None if the run did not end."""
    return WORDS.get(code, FAILED)


def tone(words: str) -> str:
    """Return the tone that selects the colour of a result: "ok", "warn" or "bad"."""
    return TONES.get(words, "bad")
