"""Record the node's existing services that `cluster` may replace with the user's consent, and those it stopped."""

import json
import os
from typing import Any

from ansible_collections.cluster.core.plugins.module_utils.ledger import FOLDER, write_json

ACCEPTED_FILE = os.path.join(FOLDER, "accepted.json")
STOP_FOR_PORT = "makes_way"  # the key in accepted.json; it cannot be renamed, because older versions use it too


def read() -> dict[str, Any]:
    """Return the existing services that the user allowed to be replaced.

    Returns:
        "keys": The identifiers of the services.
        STOP_FOR_PORT: The units that must be stopped because a new service needs their port. Each unit is paired
            with the configuration file of that new service.
        "stopped": The units that were already stopped for this reason.
    """
    accepted: dict[str, list[Any]] = {"keys": [], STOP_FOR_PORT: [], "stopped": []}
    try:
        with open(ACCEPTED_FILE, encoding="utf-8") as handle:
            return {**accepted, **json.load(handle)}
    except FileNotFoundError:
        return accepted


def record_stopped(unit: str) -> None:
    """Record that a unit was stopped to free its port. `cluster down` starts the unit again."""
    accepted = read()
    accepted[STOP_FOR_PORT] = [row for row in accepted[STOP_FOR_PORT] if row[0] != unit]
    accepted["stopped"].append(unit)
    write_json(ACCEPTED_FILE, accepted)
