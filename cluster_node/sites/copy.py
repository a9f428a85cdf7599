"""Replace the data of this site with a copy from the other site. `cluster site rejoin` runs these steps.

Each step can be repeated. The file COPY_NOTE exists from the moment when a site's servers are stopped until they
run with the copy.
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
from cluster_node.base.locks import held
from cluster_node.base.site_permit import RUN
from cluster_node.mariadb.receive import prepare, receive
from cluster_node.mysql import positions
from cluster_node.sites.group_id import keep_id_of
from cluster_node.sites.settings import read_pair
from cluster_node.sites.store import COPY_NOTE

PROGRESS, LOCK = f"{RUN}/copy-progress", f"{RUN}/copy.lock"
POSITION = "cluster-site-position"  # marks a complete copy, and has its position
FETCHING = "fetching-site"  # a file next to the copy, which exists until the copy is complete
UNPACK = {"mariadb": "mbstream", "mysql": "tar"}


def engine_of(name: str) -> Engine:
    """Return the engine of a pair."""
    return MySQL() if read_pair(name).engine == "mysql" else MariaDB()


def beside(data: DataDirectory, name: str) -> str:
    """Return the path of a directory next to the data, or inside it if the data directory is a mount point."""
    return os.path.join(data.aside_folder, name) if data.mounted else f"{data.path}.{name}"


def fetch(name: str, source: str) -> dict[str, Any]:
    """Receive a copy from a node of the other site, next to the data. The server keeps running."""
    pair, engine = read_pair(name), engine_of(name)
    data = DataDirectory(engine)
    incoming = beside(data, "incoming-site")
    with held(LOCK):
        data.make_aside_folder()
        write_atomically(beside(data, FETCHING), "")
        shutil.rmtree(incoming, ignore_errors=True)
        os.mkdir(incoming, mode=0o700)
        try:
            received = receive(pair.copy_source(source), incoming, report_progress, UNPACK[pair.engine])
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
        write_atomically(os.path.join(incoming, POSITION), position)
        os.unlink(beside(data, FETCHING))
    return {"bytes": received["bytes"], "position": position}


def report_progress(count: int) -> None:
    """Record how many bytes have been received."""
    write_atomically(PROGRESS, str(count), durable=False)


def stop(name: str, seed: str, began: str) -> None:
    """Write COPY_NOTE, stop the server, and prevent it from starting.

    Args:
        name: The name of the pair.
        seed: The node that has received the copy.
        began: The timestamp to use in the name of the directory that keeps the previous data.
    """
    with held(LOCK):
        write_atomically(COPY_NOTE, json.dumps({"seed": seed, "began": began}), 0o600)
        server_steps(name).stop()


def put(name: str, role: str) -> dict[str, str]:
    """Move the data aside. If `role` is "seed", use the copy; otherwise the server gets the data when it joins."""
    data = DataDirectory(engine_of(name))
    with held(LOCK):
        aside, incoming = beside(data, f"before-{read_json(COPY_NOTE)['began']}"), beside(data, "incoming-site")
        server_steps(name).refuse_running_server()
        if role == "seed" and os.path.exists(beside(data, FETCHING)):
            raise RefusedError(f"the copy in {incoming} is incomplete; run `cluster site rejoin` with --clone")
        if not os.path.isdir(aside):
            if role == "seed" and not os.path.exists(os.path.join(incoming, POSITION)):
                raise RefusedError(f"there is no complete copy in {incoming}")
            data.move_aside(aside)
        if role == "seed" and os.path.isdir(incoming):
            data.fill(incoming)
        os.makedirs(data.path, exist_ok=True)
        data.set_owner()
    return {"aside": aside}


def begin(name: str) -> None:
    """Start the server on the copy, as the first node of its site."""
    pair, engine = read_pair(name), engine_of(name)
    with held(LOCK):
        position = Path(engine.data, POSITION).read_text(encoding="utf-8")
        if pair.mode == "galera":
            keep_id_of(position)
        engine.start_as_first("0", str(pair.domain))
        # In the copy, gtid_slave_pos dates from when the copy's source last replicated, so set it to the copy's
        # position. The other members inherit the new value.
        if pair.engine == "mariadb":
            engine.sql(f"SET GLOBAL gtid_slave_pos = '{position}'")


def release(name: str) -> None:
    """Allow the server to start again, and remove COPY_NOTE."""
    with held(LOCK):
        server_steps(name).release()
        with suppress(FileNotFoundError):
            os.unlink(COPY_NOTE)


def server_steps(name: str) -> Steps:
    """Return the steps with which a restore stops and releases the server."""
    engine = engine_of(name)
    return Steps(engine, DataDirectory(engine))
