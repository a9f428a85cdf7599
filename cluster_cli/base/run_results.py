"""Describe the result of a run with a short label, and choose the label's colour."""

from cluster_cli.base.errors import Exit

RECENT_RUNS = 20  # nodes store this many runs, and the status page shows them
RESULT_LABELS: dict[int | None, str] = {
    None: "no end",  # the run was killed before it recorded an exit code
    Exit.OK: "ok",
    Exit.CHANGES_PENDING: "changes pending",
    Exit.UNREACHABLE: "node unreachable",
    Exit.VERIFY_FAILED: "verify failed",
    Exit.SERVICES_IN_USE: "services in use",
    Exit.INTERRUPTED: "interrupted",
}
FAILED_LABEL = "failed"  # the label for any other exit code
TONES = {"ok": "ok", "changes pending": "ok", "interrupted": "warn", "no end": "warn"}  # any other result is "bad"


def result_label(code: int | None) -> str:
    """Return the label for a run's exit code. `code` is None if the run recorded no exit code."""
    return RESULT_LABELS.get(code, FAILED_LABEL)


def result_tone(label: str) -> str:
    """Return the tone that selects the colour of a result: "ok", "warn" or "bad"."""
    return TONES.get(label, "bad")
