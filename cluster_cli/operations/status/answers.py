"""Parse the answers of nodes for the status."""

from typing import Any

from cluster_cli.base.outcome import Outcome


def system(outcome: Outcome) -> dict[str, Any]:
    """Return load, uptime in seconds, usage of the root disk, and whether updates need a reboot.

    `outcome` is the result of the command `questions.SYSTEM`.
    """
    rows = outcome.stdout.split()
    if outcome.rc or len(rows) < 3:
        return {}
    return {
        "load": float(rows[0]),
        "uptime_seconds": int(float(rows[1])),
        "disk_percent": int(rows[2].rstrip("%")),
        "needs_reboot": "reboot" in rows,
    }


def units(outcome: Outcome) -> dict[str, str]:
    """Return the state of each unit."""
    rows = (line.split() for line in outcome.stdout.splitlines())
    return {row[0]: row[1] for row in rows if len(row) == 2}
