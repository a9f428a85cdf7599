"""List the replication modes, and look up a mode's functions for a command."""

from collections.abc import Mapping

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.database import standby
from cluster_cli.control.database.galera.mode import GALERA
from cluster_cli.control.database.group_replication.mode import GROUP_REPLICATION
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import HoldAndRelease, Mode, Rejoin
from cluster_cli.control.database.replication.mode import REPLICATION

MODES: Mapping[str, Mode] = {
    "galera": GALERA,
    "group_replication": GROUP_REPLICATION,
    "replication": REPLICATION,
}
DB_COMMANDS = ("hold", "release")  # subcommands of `cluster db`


def get_mode(live: LiveDatabase) -> Mode:
    """Return the replication mode of a database."""
    return MODES[live.database.mode]


def require_support[Functions](live: LiveDatabase, functions: Functions | None, command: str) -> Functions:
    """Return the mode's `functions` for `command`. Raises ClusterError (exit 2) if the mode has none."""
    if functions is None:
        reason, hint = get_mode(live).missing_commands[command]
        full_command = f"cluster db {command}" if command in DB_COMMANDS else f"cluster {command}"
        message = f"`{full_command}` does not work with mode {live.database.mode}"
        raise ClusterError(message, why=reason, hint=hint, code=Exit.USAGE)
    return functions


def hold_functions(live: LiveDatabase, node: str, command: str) -> HoldAndRelease:
    """Return the functions for `db hold` and `db release`. A standby has the same functions in every mode."""
    return standby.HOLD if node in live.database.standby else require_support(live, get_mode(live).hold, command)


def rejoin_functions(live: LiveDatabase, node: str) -> Rejoin:
    """Return the functions that let a node rejoin. A standby has the same functions in every mode."""
    return (
        standby.REJOIN if node in live.database.standby else require_support(live, get_mode(live).rejoin, "rejoin")
    )
