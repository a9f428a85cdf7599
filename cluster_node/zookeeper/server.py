"""Manage this node's ZooKeeper server: its data directory, its first start and its retirement."""

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_node.base import data_unit, removed_service
from cluster_node.base.files import read_json, write_atomically
from cluster_node.zookeeper import ensemble, java
from cluster_node.zookeeper.client import ROOT, SETTINGS, ZooKeeperError, read_statistics
from cluster_node.zookeeper.messages import identity

UNIT = "cluster-zookeeper"
OTHER_UNITS = ("cluster-zookeeper-members.path", "cluster-zookeeper-metrics")
STATIC_CONFIG = "/etc/cluster/zookeeper/zoo.cfg"  # written by the role `zookeeper`
FOLDER = Path("/var/lib/cluster-zookeeper")
DATA = FOLDER / "data"
# ZooKeeper rewrites this file when the membership changes. The unit adds the role's settings before each start.
CONFIGURATION = DATA / "configuration/zoo.cfg"
NUMBER, MEMBERS = DATA / "myid", DATA / "configuration/members"
# This file exists while a new ensemble is being created. No application has used the ensemble yet at that point.
INCOMPLETE = FOLDER / "incomplete"
# The unit starts only if the node has data, or if this file exists. Without that condition, nodes that lost their
# data would start a new ensemble.
FIRST_START = Path("/run/cluster/zookeeper-first-start")
START_SECONDS = 120.0  # without progress
ATTEMPT_SECONDS = 2.0


def has_data() -> bool:
    """Return whether this node has the data of a member."""
    return any((DATA / "version-2").glob("snapshot.*"))


def prepare() -> None:
    """Write zoo.cfg from the role's settings, but keep the line that names the member list. Needs root."""
    members = re.findall(r"^dynamicConfigFile=.*$", CONFIGURATION.read_text(encoding="utf-8"), re.MULTILINE)
    static = Path(STATIC_CONFIG).read_text(encoding="utf-8")
    root = f"DigestAuthenticationProvider.superDigest={identity(ROOT, settings_of_node()['password'])}"
    write_atomically(CONFIGURATION, f"{static}{root}\n{members[-1]}\n", 0o600)


def run(megabytes: str) -> None:
    """Replace this process with the server."""
    args = java.server_command(CONFIGURATION, int(megabytes))
    os.execv(args[0], args)


def start_first(number: int, members: ensemble.Members) -> None:
    """Start the server without data, as the member with this number."""
    os.makedirs(FIRST_START.parent, exist_ok=True)
    FIRST_START.touch()
    write_members(DATA, number, members)
    data_unit.start(UNIT)


def write_members(data: Path, number: int, members: ensemble.Members) -> None:
    """Write this member's number and the member list to `data`, which is DATA or will be moved there."""
    (data / CONFIGURATION.relative_to(DATA)).parent.mkdir(parents=True, exist_ok=True)
    write_atomically(data / NUMBER.relative_to(DATA), f"{number}\n")
    write_atomically(data / MEMBERS.relative_to(DATA), ensemble.format_members(members))
    write_atomically(data / CONFIGURATION.relative_to(DATA), f"dynamicConfigFile={MEMBERS}\n")


def has_majority(settings: Mapping[str, Any], node: str, seconds: float = ATTEMPT_SECONDS) -> bool:
    """Return whether a member is the leader or a follower, which means that it reaches a majority."""
    try:
        return read_statistics(settings, node, seconds).get("zk_server_state") in ("leader", "follower")
    except ZooKeeperError:
        return False


def wait_for_majority(settings: Mapping[str, Any], seconds: float = START_SECONDS) -> None:
    """Wait until this node reaches a majority. On failure, raises RefusedError with the last log lines."""
    reason = "ZooKeeper did not reach a majority of its members"
    data_unit.wait_until_voting(UNIT, DATA, lambda: has_majority(settings, settings["node"]), seconds, reason)


def start_progress() -> dict[str, str]:
    """Return how far this member's start has come (see `data_unit.start_progress`)."""
    settings = settings_of_node()
    return data_unit.start_progress(UNIT, DATA, has_majority(settings, settings["node"]))


def set_aside() -> str:
    """Stop the server and rename its data directory. Return the new path, or "" if there is no data."""
    new_path = data_unit.set_aside(UNIT, DATA)
    removed_service.forget(DATA, settings_of_node()["service"])
    FIRST_START.unlink(missing_ok=True)
    INCOMPLETE.unlink(missing_ok=True)
    return new_path


def retire() -> str:
    """Take ZooKeeper on this node out of service. Return the new path of its data, or "" if there is none."""
    return data_unit.retire(UNIT, DATA, *OTHER_UNITS, stopped=False)


def end_service() -> None:
    """Retire this member, because the whole service was removed."""
    removed_service.remember(DATA, settings_of_node()["service"], retire())


def bring_back() -> None:
    """Put the data in place that this node had when the service was removed."""
    removed_service.bring_back(DATA, settings_of_node()["service"])


def own_number() -> int:
    """Return the member number in this node's data, or -1 if the node has no data."""
    return int(NUMBER.read_text(encoding="utf-8")) if NUMBER.exists() else -1


def retire_if_removed() -> None:
    """Retire this member if the other members removed it. A member that is still joining is left alone."""
    try:
        number = int(NUMBER.read_text(encoding="utf-8"))
        members_file = CONFIGURATION.read_text(encoding="utf-8").partition("dynamicConfigFile=")[2].split()[0]
        members = ensemble.parse_members(Path(members_file).read_text(encoding="utf-8"))
    except FileNotFoundError:  # the data was set aside
        return
    if number not in members and not FIRST_START.exists():
        retire()


def settings_of_node() -> dict[str, Any]:
    """Return the settings of this node."""
    settings: dict[str, Any] = read_json(SETTINGS)
    return settings
