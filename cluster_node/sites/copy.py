"""Replace the data of this site with a copy from the other site. `cluster site rejoin` runs these steps.

Each step is safe to repeat. The marker file COPY_NOTE is written when a node's server is stopped, and is removed
when the server can run with the copy. The "seed" is the one node that fetches the copy from the other site.
"""

import json
import os
import shutil
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_node.backup_source.exchange.data_directory import ACCOUNT, DataDirectory
from cluster_node.backup_source.exchange.engine import Engine
from cluster_node.backup_source.exchange.mariadb import MariaDB
from cluster_node.backup_source.exchange.mysql import MySQL
from cluster_node.backup_source.exchange.steps import Steps
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.locks import hold_lock
from cluster_node.base.site_permit import RUN_DIR
from cluster_node.mariadb.receive import prepare, receive
from cluster_node.mysql import positions
from cluster_node.sites.group_id import save_server_id
from cluster_node.sites.settings import read_pair
from cluster_node.sites.store import COPY_NOTE

PROGRESS, LOCK = f"{RUN_DIR}/copy-progress", f"{RUN_DIR}/copy.lock"
POSITION_FILE = "cluster-site-position"  # this file marks a complete copy, and contains the copy's position
FETCHING_MARKER = "fetching-site"  # this file exists next to the copy until the copy is complete
UNPACK_COMMANDS = {"mariadb": "mbstream", "mysql": "tar"}


def engine_for(name: str) -> Engine:
    """Return the database engine of the site pair `name`."""
    return MySQL() if read_pair(name).engine == "mysql" else MariaDB()


def sibling_path(data: DataDirectory, name: str) -> str:
    """Return a path next to the data directory. If that directory is a mount point, return a path inside it."""
    return os.path.join(data.aside_folder, name) if data.is_mounted else f"{data.path}.{name}"


def fetch(name: str, source: str) -> dict[str, Any]:
    """Fetch a copy from a node of the other site, and store it next to the data. The server keeps running."""
    pair, engine = read_pair(name), engine_for(name)
    data = DataDirectory(engine)
    incoming = sibling_path(data, "incoming-site")
    with hold_lock(LOCK):
        data.make_aside_folder()
        write_atomically(sibling_path(data, FETCHING_MARKER), "")
        shutil.rmtree(incoming, ignore_errors=True)
        os.mkdir(incoming, mode=0o700)
        try:
            received = receive(pair.copy_source(source), incoming, report_progress, UNPACK_COMMANDS[pair.engine])
            if pair.engine == "mariadb":
                prepare(incoming)
        except RefusedError:
            shutil.rmtree(incoming, ignore_errors=True)
            raise
        position = positions.in_domain(received["position"], pair.domain)
        for file, text in engine.position_files({"history": [position], "group": ""}).items():
            Path(incoming, file).write_text(text, encoding="utf-8")
        run("chown", "--recursive", "--no-dereference", f"{ACCOUNT}:{ACCOUNT}", incoming)
        os.sync()
        write_atomically(os.path.join(incoming, POSITION_FILE), position)
        os.unlink(sibling_path(data, FETCHING_MARKER))
    return {"bytes": received["bytes"], "position": position}


def report_progress(byte_count: int) -> None:
    """Record how many bytes have been received."""
    write_atomically(PROGRESS, str(byte_count), durable=False)


def stop(name: str, seed: str, timestamp: str) -> None:
    """Write COPY_NOTE, stop the server, and prevent it from starting.

    Args:
        name: The name of the site pair.
        seed: The node that has received the copy.
        timestamp: The timestamp to use in the name of the directory that keeps the previous data.
    """
    with hold_lock(LOCK):
        write_atomically(COPY_NOTE, json.dumps({"seed": seed, "began": timestamp}), 0o600)
        server_steps(name).stop()


def install_copy(name: str, role: str) -> dict[str, str]:
    """Move the old data aside. If `role` is "seed", move the fetched copy into the data directory.

    Any other node is left without data, and receives the data when it joins its site.
    """
    data = DataDirectory(engine_for(name))
    with hold_lock(LOCK):
        old_data_dir, incoming = (
            sibling_path(data, f"before-{read_json(COPY_NOTE)['began']}"),
            sibling_path(data, "incoming-site"),
        )
        server_steps(name).refuse_running_server()
        if role == "seed" and os.path.exists(sibling_path(data, FETCHING_MARKER)):
            raise RefusedError(f"the copy in {incoming} is incomplete; run `cluster site rejoin` with --clone")
        if not os.path.isdir(old_data_dir):
            if role == "seed" and not os.path.exists(os.path.join(incoming, POSITION_FILE)):
                raise RefusedError(f"there is no complete copy in {incoming}")
            data.move_aside(old_data_dir)
        if role == "seed" and os.path.isdir(incoming):
            data.move_into_place(incoming)
        os.makedirs(data.path, exist_ok=True)
        data.set_owner()
    return {"aside": old_data_dir}


def start_first_node(name: str) -> None:
    """Start the server with the copied data, as the first node of its site."""
    pair, engine = read_pair(name), engine_for(name)
    with hold_lock(LOCK):
        position = Path(engine.data, POSITION_FILE).read_text(encoding="utf-8")
        if pair.mode == "galera":
            save_server_id(position)
        engine.start_as_first("0", str(pair.domain))
        # The gtid_slave_pos in the copied data is outdated: it dates from when the sending node was last a
        # replica. So set it to the copy's position. The other nodes of this site get the new value with the data.
        if pair.engine == "mariadb":
            engine.sql(f"SET GLOBAL gtid_slave_pos = '{position}'")


def release(name: str) -> None:
    """Allow the server to start again, and remove COPY_NOTE."""
    with hold_lock(LOCK):
        server_steps(name).release()
        with suppress(FileNotFoundError):
            os.unlink(COPY_NOTE)


def server_steps(name: str) -> Steps:
    """Return the operations that stop the server and allow it to start again. A restore uses them too."""
    engine = engine_for(name)
    return Steps(engine, DataDirectory(engine))
