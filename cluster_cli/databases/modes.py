"""All replication modes, and the lookup of a mode's functions for a command."""

from collections.abc import Mapping
from typing import TypeVar

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.databases import standby
from cluster_cli.databases.galera.mode import GALERA
from cluster_cli.databases.group_replication.mode import GROUP_REPLICATION
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import HoldAndRelease, Mode, Rejoin
from cluster_cli.databases.replication.mode import REPLICATION

MODES: Mapping[str, Mode] = {
    "galera": GALERA,
    "group_replication": GROUP_REPLICATION,
    "replication": REPLICATION,
}
DB_COMMANDS = ("hold", "release")  # subcommands of `cluster db`
Part = TypeVar("Part")


def mode_of(live: Live) -> Mode:
    """Return the replication mode of a database."""
    return MODES[live.database.mode]


def required(live: Live, part: Part | None, command: str) -> Part:
    """Return `part`, the mode's functions for `command`. Raises ClusterError (exit 2) if `part` is None."""
    if part is None:
        why, hint = mode_of(live).missing_commands[command]
        typed = f"cluster db {command}" if command in DB_COMMANDS else f"cluster {command}"
        what = f"`{typed}` does not work with mode {live.database.mode}"
        raise ClusterError(what, why=why, hint=hint, code=Exit.USAGE)
    return part


def hold_of(live: Live, node: str, command: str) -> HoldAndRelease:
    """Return the functions for `hold` and `release` of a node, which may be a standby."""
    return standby.HOLD if node in live.database.standby else required(live, mode_of(live).hold, command)


def rejoin_of(live: Live, node: str) -> Rejoin:
    """Return the functions for `rejoin` of a node, which may be a standby."""
    return standby.REJOIN if node in live.database.standby else required(live, mode_of(live).rejoin, "rejoin")
