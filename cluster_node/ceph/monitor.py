"""Create this node's monitor, either for a new cluster or as a member of a working one."""

import json
import os
import shutil
import tempfile
import time

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.ceph.tools import (
    FOLDER,
    MONITOR_PORT,
    MONITOR_PROCESS,
    SECRETS,
    Changes,
    Row,
    ask,
    call,
    is_active,
    unit,
)

STORE, ADMIN_KEYRING = f"{FOLDER}/mon", "/etc/ceph/ceph.client.admin.keyring"
QUORUM_SECONDS = 20
NO_QUORUM = (
    "this monitor is new, and the others have no quorum that it could join. No new cluster was created, because "
    "a node has data of Ceph, or was not asked. Next: start the other monitors, and run `cluster up` for all "
    "nodes. If their data is lost, see `Lost monitors` in docs/how-to/ceph.md"
)


def address_vector(address: str) -> str:
    """Return the address of a monitor that speaks only the protocol with encryption."""
    return f"[v2:{address}:{MONITOR_PORT}]"


def working_monitors() -> dict[str, str] | None:
    """Return the address of each monitor in the cluster's map; None without a quorum."""
    try:
        rows = ask("mon", "dump", seconds=QUORUM_SECONDS)["mons"]
    except RefusedError:
        return None
    return {row["name"]: row["public_addrs"]["addrvec"][0]["addr"].partition(":")[0] for row in rows}


def create(settings: Row, changes: Changes) -> None:
    """Create the monitor's store, unless it has one that the cluster knows."""
    node, has_store = settings["node"], os.path.isdir(STORE)
    if has_store and (settings["is_new"] or is_active(unit("mon"))):
        return
    monitors = None if settings["is_new"] or changes.dry else working_monitors()
    if has_store and (monitors is None or node in monitors):
        return
    changes.actions.append("create the monitor")
    if changes.dry:
        return
    if monitors is None and not settings["is_new"]:
        raise RefusedError(NO_QUORUM)
    if monitors and monitors.get(node, settings["address"]) != settings["address"]:
        call("ceph", "mon", "remove", node)  # that of the node's former machine
    if has_store:  # of a monitor that was removed, and would refuse to start
        os.rename(STORE, f"{STORE}.{time.strftime('%Y%m%d-%H%M%S')}")
    make_store(settings)


def make_store(settings: Row) -> None:
    """Create the store under another name, and then rename it, so that it is either complete or missing."""
    secrets, new = read_json(SECRETS), f"{STORE}.new"
    shutil.rmtree(new, ignore_errors=True)
    os.makedirs(new, 0o750)
    with tempfile.TemporaryDirectory(dir="/run") as folder, open(ADMIN_KEYRING, encoding="utf-8") as admin:
        monmap, keyring = f"{folder}/monmap", f"{folder}/keyring"
        write_atomically(keyring, f'[mon.]\nkey = {secrets["monitor"]}\ncaps mon = "allow *"\n{admin.read()}')
        if settings["is_new"]:
            rows = settings["cluster"]["monitors"].items()
            entries = [word for name, address in rows for word in ("--addv", name, address_vector(address))]
            call("monmaptool", "--create", "--enable-all-features", "--fsid", secrets["fsid"], *entries, monmap)
        else:
            call("ceph", "mon", "getmap", "-o", monmap)
        options = ("--mon-data", new, "--monmap", monmap, "--keyring", keyring, "--log-file", "/dev/null")
        call(MONITOR_PROCESS, "--mkfs", "--id", settings["node"], *options)
    write_atomically(f"{new}/address", settings["address"])
    call("chown", "-R", "ceph:ceph", new)
    call("sync", "--file-system", new)
    os.rename(new, STORE)


def obstacle(settings: Row) -> str:
    """Return why this node's monitor is not in the quorum; empty if it is."""
    state = json.loads(call("ceph", "daemon", f"/run/ceph/ceph-mon.{settings['node']}.asok", "mon_status"))
    if state["state"] in ("leader", "peon"):
        return ""
    if state["state"] != "probing":
        return f"the monitor is {state['state']}"
    reached = {settings["node"], *state["outside_quorum"]}
    silent = [f"{name} ({at})" for name, at in settings["cluster"]["monitors"].items() if name not in reached]
    return (
        f"the monitor has no quorum, because it gets no answer on port {MONITOR_PORT} from {', '.join(silent)}. "
        "Check that they run, and that the storage network connects the nodes, with the same MTU"
    )
