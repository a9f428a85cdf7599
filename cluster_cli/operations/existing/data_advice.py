"""Advise how to move the data of a server that is in use."""

from collections.abc import Collection

from cluster_cli.services import SERVICES

GENERAL = "If it has data, copy them first"
ADVICE = {start: text for service in SERVICES for start, text in service.data_advice.items()}


def data_advice(names: Collection[str]) -> str:
    """Return a sentence to append to other advice, for a server that has these names."""
    matches = [start for start in ADVICE if any(name.startswith(start) for name in names)]
    return f". {ADVICE[max(matches, key=len)] if matches else GENERAL}"
