"""Set up the resources of this node. Usage: create STEP RESOURCES

  check     refuse what a running resource cannot follow, and list the configuration files that are left over
  look      report what `attach` and `format` would do
  attach    write DRBD's metadata to empty disks, and apply the configuration
  format    make the file system of each resource that is new on both nodes

RESOURCES is the role's variable `drbd_resources`, as JSON. Each step can be repeated after an interruption.
No step forces a node to be primary, or discards a copy. So DRBD alone decides which way data is copied.
"""

import json
import os
from collections.abc import Iterator
from glob import glob

from cluster_node.base.commands import command_output, run, systemctl
from cluster_node.base.disks import describe_disk
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.drbd.state import (
    FOLDER,
    PRIMARY,
    UP_TO_DATE,
    Row,
    drbdadm,
    generation,
    has_split_brain,
    primitive_id,
    read_cib,
    running,
)

CONFIG_PREFIX, CONFIG_SUFFIX = "/etc/drbd.d/cluster-", ".res"
JUST_CREATED = f"{4:016x}"  # the generation of a copy that has never had data
CONNECT_SECONDS = 90
# Discarding would write zeros to the whole disk, through the network.
MKFS_OPTIONS = {"ext4": ("-q", "-E", "nodiscard"), "xfs": ("-q", "-K")}


def check(text: str) -> Row:
    """Return the files of resources that have left the topology and are stopped. Raises RefusedError."""
    wanted, rows = {row["name"]: row for row in json.loads(text)}, running()
    for name, row in wanted.items():
        for other, found in rows.items():
            if other != name and found["minor"] == row["minor"]:
                raise RefusedError(f"/dev/drbd{row['minor']} belongs to the resource {other}; use another `minor`")
        if name in rows and rows[name]["minor"] not in (None, row["minor"]):
            raise RefusedError(f"{name} runs with `minor: {rows[name]['minor']}`, which cannot change now")
        disks = glob(f"/sys/block/drbd{row['minor']}/slaves/*")
        if disks and os.path.basename(disks[0]) != os.path.basename(os.path.realpath(row["disk"])):
            raise RefusedError(
                f"{name} runs on /dev/{os.path.basename(disks[0])}, not on {row['disk']}. To change a disk, first "
                "drain its node, and change only that node's entry of `disks`"
            )
    files = glob(f"{CONFIG_PREFIX}*{CONFIG_SUFFIX}")
    names = {path[len(CONFIG_PREFIX) : -len(CONFIG_SUFFIX)]: path for path in files}
    return {"left_over": sorted(path for name, path in names.items() if name not in {*wanted, *rows})}


def is_empty(row: Row) -> bool:
    """Return whether a disk is empty. Raises RefusedError unless it is that, or a copy of this resource."""
    disk = describe_disk(row["disk"])
    if ["drbd", row["disk_id"]] in disk["signatures"]:
        return False
    if obstacle := disk["obstacle"] or ", ".join(f"has {kind} on it" for kind, _ in disk["signatures"]):
        raise RefusedError(f"{row['disk']} {obstacle}, and was not changed; see: cluster plan")
    return True


def is_managed(name: str) -> bool:
    """Return whether Pacemaker may start and stop a resource on this node."""
    if systemctl("is-active", "--quiet", "pacemaker").returncode:
        return False
    cib = read_cib()
    return cib is None or cib.find(f".//primitive[@id='{primitive_id(name)}']") is not None


def needs_adjusting(name: str) -> bool:
    """Return whether a running resource differs from its configuration. A split brain stays disconnected."""
    return name in running() and not has_split_brain(name) and bool(drbdadm("--dry-run", "adjust", name).strip())


def look(text: str) -> Row:
    """Return what would change. The inspection of disks reports the empty ones."""
    names = [row["name"] for row in json.loads(text)]
    return report(f"reload DRBD resource {name}" for name in names if needs_adjusting(name))


def attach(row: Row) -> Iterator[str]:
    """Prepare a copy, and start it unless Pacemaker does. Yield what was done."""
    name = row["name"]
    if is_empty(row):
        metadata = ("drbdmeta", "--force", str(row["minor"]), "v08", row["disk"], "internal")
        run(*metadata, "create-md")
        run(*metadata, "write-dev-uuid", row["disk_id"])
        yield f"format {row['disk']} for DRBD resource {name}"
    if needs_adjusting(name):
        drbdadm("adjust", name)
        yield f"reload DRBD resource {name}"
    elif name not in running() and not is_managed(name):
        drbdadm("up", name)
        yield f"start DRBD resource {name}"


def is_new(row: Row) -> bool:
    """Return whether neither copy has ever had data. Raises RefusedError if that cannot be told.

    DRBD does not connect a new copy to an incomplete one. So two connected copies that are both inconsistent are
    new if one of them is.
    """
    name = row["name"]
    if name not in running() or generation(name) != JUST_CREATED:
        return False
    wait_for(
        lambda: running()[name]["peer_disk"] != "DUnknown",
        CONNECT_SECONDS,
        f"this copy of {name} is empty, and does not connect to {row['peer']['name']} at "
        f"{row['peer']['address']}:{row['port']}. A new copy needs the other node; see: journalctl -k",
        period=1,
    )
    state = running()[name]
    if (state["replication"], state["disk"], state["peer_disk"]) != (
        "Established",
        "Inconsistent",
        "Inconsistent",
    ):
        return False
    if is_managed(name):
        raise RefusedError(
            f"both copies of {name} are empty, although it has been in use. To begin without its data, remove it "
            "and its group from the topology, run `cluster up`, and put them back"
        )
    return True


def make_filesystem(row: Row) -> Iterator[str]:
    """Make the file system of a new resource. A mark on this node lets the next run finish that."""
    name, device, mark = row["name"], f"/dev/drbd{row['minor']}", f"{FOLDER}/{row['name']}.unformatted"
    if is_new(row):
        write_atomically(mark, "")
        run("sync", FOLDER)
        drbdadm("new-current-uuid", "--clear-bitmap", name)  # two empty disks need not be copied
    if not os.path.exists(mark):
        return
    if not is_managed(name) and wait_for_peer(name)["peer_role"] != PRIMARY:
        drbdadm("primary", name)
        if not describe_disk(device)["signatures"]:
            run(f"mkfs.{row['filesystem']}", *MKFS_OPTIONS[row["filesystem"]], device)
            yield f"format {device} with {row['filesystem']}"
        command_output("udevadm", "settle")  # udev reads the device, which would prevent the next command
        drbdadm("secondary", name)
    os.unlink(mark)
    run("sync", FOLDER)


def wait_for_peer(name: str) -> Row:
    """Return the state as soon as both copies are up to date. Raises RefusedError."""

    def state_in_sync() -> Row | None:
        state = running()[name]
        return state if state["disk"] == state["peer_disk"] == UP_TO_DATE else None

    return wait_for(state_in_sync, CONNECT_SECONDS, f"the new copies of {name} do not connect; see: journalctl -k")


def report(actions: Iterator[str]) -> Row:
    """Return the result of a step, for the module `run_program`."""
    return {"actions": list(actions), "diff": ""}


def attach_all(text: str) -> Row:
    """Prepare all copies of this node."""
    os.makedirs(FOLDER, 0o755, exist_ok=True)
    if not os.path.exists("/proc/drbd"):
        run("modprobe", "drbd")
    with open("/proc/drbd", encoding="utf-8") as file:
        if not (version := file.readline().strip()).startswith("version: 8.4"):
            raise RefusedError(f"the kernel must have DRBD 8.4, as Debian's has, but it has {version}")
    return report(action for row in json.loads(text) for action in attach(row))


def format_all(text: str) -> Row:
    """Make the file systems of the new resources."""
    return report(action for row in json.loads(text) for action in make_filesystem(row))


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"check": check, "look": look, "attach": attach_all, "format": format_all})
