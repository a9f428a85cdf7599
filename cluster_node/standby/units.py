"""Name and stop the systemd units of the copies, which are the standby's delayed replicas."""

from cluster_node.base.commands import run
from cluster_node.standby.settings import read_settings


def server_unit(name: str) -> str:
    """Return the unit of a copy's server."""
    return f"mariadb@{name}.service"


def follow_unit(name: str) -> str:
    """Return the unit that controls the replication of a copy."""
    return f"cluster-standby@{name}.service"


def stop_obsolete_units() -> list[str]:
    """Stop the units of databases that are no longer in the settings, and return these units. The data is kept."""
    names = {config["name"] for config in read_settings()["databases"]}
    patterns = server_unit("*"), follow_unit("*")
    lines = run("systemctl", "list-units", "--plain", "--no-legend", "--all", *patterns).split("\n")
    units = [line.split()[0] for line in lines if line.strip()]
    obsolete = [unit for unit in units if unit.split("@")[1].removesuffix(".service") not in names]
    if obsolete:
        run("systemctl", "disable", "--now", *obsolete)
    return obsolete
