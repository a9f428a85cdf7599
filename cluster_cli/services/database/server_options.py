"""Convert a database's `settings` and `my_cnf` to the form that the roles expect."""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from cluster_cli.topology.databases import Database

TIME_ZONE_VARIABLE = "default_time_zone"
ZONE_OFFSET = re.compile(r"system|[+-]\d{1,2}:\d{2}", re.IGNORECASE)
# Variables whose values are YES and NO. All other boolean variables need ON or OFF, because the server would read
# `yes` as OFF.
YES_NO_VARIABLES = {"updatable_views_with_limit", "secure_timestamp", "slave_run_triggers_for_rbr"}
BOOLEAN_SPELLINGS = {"yes": "ON", "no": "OFF"}


class Option(NamedTuple):
    """An option in my.cnf. `value` is None for an option without a value."""

    name: str
    value: str | None


def parse_options(my_cnf: str | None) -> Iterator[Option]:
    """Parse text in my.cnf format and yield its options. Comment lines are skipped."""
    for line in (my_cnf or "").splitlines():
        name, equals_sign, value = line.strip().partition("=")
        if name and name[0] not in "#;":
            yield Option(name.strip(), value.strip() if equals_sign else None)


def named_zone(database: Database) -> str:
    """Return the server's time zone if it is a name, such as Europe/Athens; empty for an offset or no setting."""
    zone = str(database.settings.get(TIME_ZONE_VARIABLE, ""))
    return "" if ZONE_OFFSET.fullmatch(zone) else zone


def server_options(database: Database) -> dict[str, Any]:
    """Return the role variables for the options of the server.

    A named time zone is returned separately from the settings, because a server cannot start with a named zone
    until its time zone tables are loaded.
    """
    zone = named_zone(database)
    settings = {name: normalise_value(name, value) for name, value in database.settings.items()}
    if zone:
        del settings[TIME_ZONE_VARIABLE]
    return {
        "settings": settings,
        **({"time_zone": zone} if zone else {}),
        **({"my_cnf": database.my_cnf} if database.my_cnf else {}),
    }


def normalise_value(name: str, value: int | str) -> int | str:
    """Return the value of a server variable, with booleans spelt as the server expects them."""
    if name in YES_NO_VARIABLES:
        return {"ON": "YES", "OFF": "NO"}.get(str(value), value)
    return BOOLEAN_SPELLINGS.get(str(value).lower(), value)
