"""Server variables and lines for my.cnf, in the form that the roles expect."""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from cluster_cli.topology.databases import Database

ZONE = "default_time_zone"
TIME_ZONE_PACKAGE = "tzdata"  # the package with time zones
OFFSET = re.compile(r"system|[+-]\d{1,2}:\d{2}", re.IGNORECASE)
# Variables whose values are YES and NO. All other boolean variables need ON or OFF, because the server would read
# `yes` as OFF.
YES_NO = {"updatable_views_with_limit", "secure_timestamp", "slave_run_triggers_for_rbr"}
WORDS = {"yes": "ON", "no": "OFF"}


class Line(NamedTuple):
    """An option in my.cnf. `value` is None for an option without a value."""

    name: str
    value: str | None


def lines(my_cnf: str | None) -> Iterator[Line]:
    """Yield the options of a text for my.cnf, without comments."""
    for text in (my_cnf or "").splitlines():
        name, sign, value = text.strip().partition("=")
        if name and name[0] not in "#;":
            yield Line(name.strip(), value.strip() if sign else None)


def named_zone(database: Database) -> str:
    """Return the server's time zone if it is given by name; empty if it is an offset, or is not set."""
    zone = str(database.settings.get(ZONE, ""))
    return "" if OFFSET.fullmatch(zone) else zone


def server_options(database: Database) -> dict[str, Any]:
    """Return the role variables for the options of the server.

    A named time zone is returned separately from the settings, because a server cannot start with a named zone
    until its time zone tables are loaded.
    """
    zone = named_zone(database)
    settings = {name: written(name, value) for name, value in database.settings.items()}
    if zone:
        del settings[ZONE]
    return {
        "settings": settings,
        **({"time_zone": zone} if zone else {}),
        **({"my_cnf": database.my_cnf} if database.my_cnf else {}),
    }


def written(name: str, value: int | str) -> int | str:
    """Return a value as the server understands it."""
    if name in YES_NO:
        return {"ON": "YES", "OFF": "NO"}.get(str(value), value)
    return WORDS.get(str(value).lower(), value)
