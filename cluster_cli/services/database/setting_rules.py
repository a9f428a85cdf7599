"""Validate the server variables in a database's `settings`, and the lines in its `my_cnf`."""

import re
from collections.abc import Iterator
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from cluster_cli.services.database.harmful_settings import normalise_value, rejection_reason, variable_name
from cluster_cli.services.database.server_options import TIME_ZONE_VARIABLE, ZONE_OFFSET, named_zone, parse_options
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import ZONE_NAME
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.site_pairs import pairs

NAME_CASE_VARIABLE = "lower_case_table_names"


def settings_keep_data_safe(topology: Topology) -> Iterator[Problem]:
    """Report server variables that would reduce the safety of the data or lock `cluster` out of the server."""
    for path, name, value in all_options(topology):
        if reason := rejection_reason(name, value):
            yield Problem(path, f"{name} {reason}", "remove it")


def all_options(topology: Topology) -> Iterator[tuple[FieldPath, str, object]]:
    """Yield the path, name and value of each option, from `settings` and `my_cnf`."""
    for name, database in topology.databases.items():
        for variable, value in database.settings.items():
            yield ("databases", name, "settings", variable), variable, value
        for line in parse_options(database.my_cnf):
            yield ("databases", name, "my_cnf"), line.name, line.value


def my_cnf_has_only_options(topology: Topology) -> Iterator[Problem]:
    """Report lines in `my_cnf` that begin a section or include a file."""
    for name, database in topology.databases.items():
        for line in parse_options(database.my_cnf):
            if line.name.startswith(("[", "!")):
                message = f'"{line.name}" is not a server option'
                yield Problem(
                    ("databases", name, "my_cnf"), message, "use only lines of the form `option = value`"
                )


def time_zones_exist(topology: Topology) -> Iterator[Problem]:
    """Report unknown time zones, and named time zones in `my_cnf`."""
    for name, database in topology.databases.items():
        zone = named_zone(database)
        if zone and not is_valid_zone(zone):
            path: FieldPath = ("databases", name, "settings", TIME_ZONE_VARIABLE)
            yield Problem(path, f'there is no time zone "{zone}"', "use a name such as Europe/Athens")
        for line in parse_options(database.my_cnf):
            if variable_name(line.name) == TIME_ZONE_VARIABLE and not ZONE_OFFSET.fullmatch(
                normalise_value(line.value)
            ):
                message = (
                    f"if {TIME_ZONE_VARIABLE} is a name, "
                    "the server cannot start until its time zone tables are loaded"
                )
                yield Problem(("databases", name, "my_cnf"), message, "move it to `settings`")


def is_valid_zone(zone: str) -> bool:
    """Return whether a time zone exists. If the control machine has no zone data, any well-formed name passes."""
    return bool(re.fullmatch(ZONE_NAME, zone)) and (is_known_zone(zone) or not is_known_zone("UTC"))


def is_known_zone(zone: str) -> bool:
    """Return whether the control machine knows a time zone."""
    try:
        ZoneInfo(zone)
    except (ZoneInfoNotFoundError, ValueError, OSError):
        return False
    return True


def name_case_is_supported(topology: Topology) -> Iterator[Problem]:
    """Report uses of lower_case_table_names that cannot work.

    For MySQL, this rule refuses every value except the default, because MySQL cannot change the setting after the
    data directory has been created. For MariaDB, the setting is allowed unless two schema names differ only in
    case.
    """
    for path, name, value in all_options(topology):
        if (
            variable_name(name) != NAME_CASE_VARIABLE or normalise_value(value) == "off"
        ):  # the default value 0 is harmless
            continue
        database = topology.databases[str(path[1])]
        if database.engine == "mysql":
            message = (
                f"MySQL does not start if {NAME_CASE_VARIABLE} has changed since the data directory was created"
            )
            yield Problem(path, message, "remove it")
            continue
        for schemas in case_conflicts(database):
            yield Problem(path, f"{' and '.join(schemas)} would be the same schema", "rename one of them")


def case_conflicts(database: Database) -> list[list[str]]:
    """Return groups of schemas whose names differ only in case."""
    groups: dict[str, list[str]] = {}
    for schema in dict.fromkeys(database.schemas):
        groups.setdefault(schema.lower(), []).append(schema)
    return [group for group in groups.values() if len(group) > 1]


def two_sites_have_no_events(topology: Topology) -> Iterator[Problem]:
    """Report scheduled events in a database with two sites, because the events would write at both sites."""
    for pair in pairs(topology).values():
        paths = (
            path
            for path, name, value in all_options(topology)
            if path[1] in pair.sites
            and variable_name(name) == "event_scheduler"
            and normalise_value(value) == "on"
        )
        if first_path := next(paths, None):  # report only once, because the second site inherits the settings
            yield Problem(
                first_path, "scheduled events would also write at the passive site", "run them from a client"
            )


SETTING_RULES = (
    settings_keep_data_safe,
    my_cnf_has_only_options,
    time_zones_exist,
    name_case_is_supported,
    two_sites_have_no_events,
)
