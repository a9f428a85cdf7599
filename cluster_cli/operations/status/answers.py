"""Parse the nodes' output of the general status queries."""

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.document import SystemRow


def parse_system(outcome: Outcome) -> SystemRow:
    """Return the load, the uptime in seconds, the root disk's usage, and whether updates need a reboot.

    `outcome` is the result of the command `SYSTEM_QUERY` in questions.py.
    """
    fields = outcome.stdout.split()
    if outcome.rc or len(fields) < 3:
        return {}
    return {
        "load": float(fields[0]),
        "uptime_seconds": int(float(fields[1])),
        "disk_percent": int(fields[2].rstrip("%")),
        "needs_reboot": "reboot" in fields,
    }


def parse_units(outcome: Outcome) -> dict[str, str]:
    """Return the state of each systemd unit."""
    rows = (line.split() for line in outcome.stdout.splitlines())
    return {row[0]: row[1] for row in rows if len(row) == 2}


def parse_pending_units(outcome: Outcome) -> list[str]:
    """Return the units that do not run because no run has set them up yet."""
    lines, states = outcome.stdout.splitlines(), parse_units(outcome)
    return [
        unit
        for unit, state in states.items()
        if state not in ("active", "failed") and f"{unit} not applied" in lines
    ]
