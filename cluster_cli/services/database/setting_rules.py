"""Rules on server variables and lines for my.cnf."""

import re
from collections.abc import Iterator
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from cluster_cli.services.database.harmful_settings import harm, plain, variable_name
from cluster_cli.services.database.server_options import OFFSET, ZONE, lines, named_zone
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import ZONE_NAME
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.site_pairs import pairs

NAME_CASE = "lower_case_table_names"


def settings_keep_data_safe(topology: Topology) -> Iterator[Problem]:
    """Report server variables that would reduce the safety of the data or lock the cluster out."""
    for path, name, value in options(topology):
        if found := harm(name, value):
            yield Problem(path, f"{name} {found}", "remove it")


def options(topology: Topology) -> Iterator[tuple[FieldPath, str, object]]:
    """Yield the path, name and value of each option, from `settings` and `my_cnf`."""
    for name, database in topology.databases.items():
        for variable, value in database.settings.items():
            yield ("databases", name, "settings", variable), variable, value
        for line in lines(database.my_cnf):
            yield ("databases", name, "my_cnf"), line.name, line.value


def my_cnf_has_only_options(topology: Topology) -> Iterator[Problem]:
    """Report lines for my.cnf that begin a section or include a file."""
    for name, database in topology.databases.items():
        for line in lines(database.my_cnf):
            if line.name.startswith(("[", "!")):
                what = f'"{line.name}" is not an option of the server'
                yield Problem(("databases", name, "my_cnf"), what, "write only lines such as option = value")


def time_zones_exist(topology: Topology) -> Iterator[Problem]:
    """Report unknown time zones, and names of time zones in `my_cnf`."""
    for name, database in topology.databases.items():
        zone = named_zone(database)
        if zone and not may_exist(zone):
            path: FieldPath = ("databases", name, "settings", ZONE)
            yield Problem(path, f'there is no time zone "{zone}"', "write it as in Europe/Athens")
        for line in lines(database.my_cnf):
            if variable_name(line.name) == ZONE and not OFFSET.fullmatch(plain(line.value)):
                what = f"with a name in {ZONE}, a server without tables of time zones does not start"
                yield Problem(("databases", name, "my_cnf"), what, "write it under `settings`")


def may_exist(zone: str) -> bool:
    """Return whether a time zone is known. If the control machine knows no zones, any valid name is accepted."""
    return bool(re.fullmatch(ZONE_NAME, zone)) and (is_known_zone(zone) or not is_known_zone("UTC"))


def is_known_zone(zone: str) -> bool:
    """Return whether the control machine knows a time zone."""
    try:
        ZoneInfo(zone)
    except (ZoneInfoNotFoundError, ValueError, OSError):
        return False
    return True


def name_case_fits(topology: Topology) -> Iterator[Problem]:
    """Report uses of lower_case_table_names that cannot work.

    MySQL allows the setting only when its data directory is created, so it is always refused there. MariaDB
    accepts it, but then no two schemas may differ only in upper and lower case.
    """
    for path, name, value in options(topology):
        if variable_name(name) != NAME_CASE or plain(value) == "off":  # 0, the default
            continue
        database = topology.databases[str(path[1])]
        if database.engine == "mysql":
            what = f"MySQL does not start if {NAME_CASE} has changed since the data directory was created"
            yield Problem(path, what, "remove it")
            continue
        for same in equal_in_lower_case(database):
            yield Problem(path, f"{' and '.join(same)} would be the same schema", "rename one of them")


def equal_in_lower_case(database: Database) -> list[list[str]]:
    """Return groups of schemas whose names differ only in case."""
    groups: dict[str, list[str]] = {}
    for schema in dict.fromkeys(database.schemas):
        groups.setdefault(schema.lower(), []).append(schema)
    return [group for group in groups.values() if len(group) > 1]


def two_sites_have_no_events(topology: Topology) -> Iterator[Problem]:
    """Report scheduled events in a database with two sites, because they would write at both."""
    for pair in pairs(topology).values():
        paths = (
            path
            for path, name, value in options(topology)
            if path[1] in pair.sites and variable_name(name) == "event_scheduler" and plain(value) == "on"
        )
        if first := next(paths, None):  # a second site inherits the settings of the first
            yield Problem(
                first, "scheduled events would also write at the site that follows", "run them from a client"
            )


SETTING_RULES = (
    settings_keep_data_safe,
    my_cnf_has_only_options,
    time_zones_exist,
    name_case_fits,
    two_sites_have_no_events,
)
