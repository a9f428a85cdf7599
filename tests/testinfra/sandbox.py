"""Check the sandbox of a service with the rating of `systemd-analyze security`."""

import re

from units import Units

from cluster_cli.base.outcome import Outcome


def question(service: str) -> Units:
    """Return a question for COLLECT that prints systemd's rating, then the worker processes' accounts."""
    return Units((service,), "sandbox")


def parse_exposure(outcome: Outcome) -> float:
    """Return systemd's exposure rating, from 0 (fully sandboxed) to 10 (not sandboxed)."""
    match = re.search(r"exposure level for \S+: ([\d.]+)", outcome.stdout)
    assert match, (
        f"`systemd-analyze security` does not rate the service: {outcome.stderr.strip() or outcome.stdout}"
    )
    return float(match[1])


def worker_accounts(outcome: Outcome) -> set[str]:
    """Return the accounts of the worker processes."""
    return set(outcome.stdout.splitlines()[1:])


def check_exposure(outcome: Outcome, maximum: float) -> None:
    """Fail if the exposure of a service is too high."""
    score = parse_exposure(outcome)
    summary = f"`systemd-analyze security` rates its exposure {score} of 10"
    assert score <= maximum, f"{summary}, expected at most {maximum}: is its sandbox.conf in use?"


def check_account(outcome: Outcome, account: str) -> None:
    """Fail unless all worker processes run as `account`."""
    accounts = worker_accounts(outcome)
    assert accounts == {account}, (
        f"its workers run as {', '.join(sorted(accounts)) or 'no account'}, expected {account}"
    )
