"""Check the sandbox of a service with the rating of `systemd-analyze security`."""

import re

from units import Units

from cluster_cli.base.outcome import Outcome


def ask(service: str) -> Units:
    """Return the question for COLLECT: systemd's rating, then the accounts of the service's worker processes."""
    return Units((service,), "sandbox")


def exposure(outcome: Outcome) -> float:
    """Return systemd's exposure rating, from 0 (fully sandboxed) to 10 (not sandboxed)."""
    found = re.search(r"exposure level for \S+: ([\d.]+)", outcome.stdout)
    assert found, (
        f"`systemd-analyze security` does not rate the service: {outcome.stderr.strip() or outcome.stdout}"
    )
    return float(found[1])


def workers(outcome: Outcome) -> set[str]:
    """Return the accounts of the worker processes."""
    return set(outcome.stdout.splitlines()[1:])


def is_limited(outcome: Outcome, most: float) -> None:
    """Fail if the exposure of a service is too high."""
    found = exposure(outcome)
    rated = f"`systemd-analyze security` rates its exposure {found} of 10"
    assert found <= most, f"{rated}, expected at most {most}: is its sandbox.conf in use?"


def runs_as(outcome: Outcome, account: str) -> None:
    """Fail if the worker processes run as another account."""
    found = workers(outcome)
    assert found == {account}, f"its workers run as {', '.join(sorted(found)) or 'no account'}, expected {account}"
