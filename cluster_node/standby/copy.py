"""Copy a database from one of its nodes."""

import json
import os
import shutil
import time
from pathlib import Path
from typing import Any

from cluster_node.base import locks
from cluster_node.base.commands import run
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.mariadb.receive import prepare, receive
from cluster_node.mysql.source_selection import states, unusable_nodes, usable
from cluster_node.standby import settings, units
from cluster_node.standby.progress import progress, report


def copy(name: str, again: str = "") -> dict[str, Any]:
    """Create the copy of a database if there is none. If `again` is not empty, replace an existing copy."""
    node_settings = settings.read_settings()
    wanted = settings.database(node_settings, name)
    if settings.has_copy(name) and not again:
        return {"bytes": 0}
    if settings.is_held(name):
        raise RefusedError(f"the copy of {name} is held. Next: cluster db release NODE {name}")
    try:
        with locks.held(os.path.join(settings.RUN, f"standby-{name}.lock"), wait=False):
            return replace(node_settings, wanted, name)
    except BusyError as error:
        raise RefusedError(f"{name} is already being copied: {progress(name)}") from error


def replace(node_settings: settings.Settings, wanted: settings.Database, name: str) -> dict[str, Any]:
    """Create a copy from the least loaded node, and put it in place. Return a report."""
    began = time.monotonic()
    nodes, errors = states(node_settings, wanted)
    if not (sources := usable(nodes)):
        raise RefusedError(f"no node of {name} can provide a copy: {unusable_nodes(nodes, errors)}")
    incoming = settings.path_of(name, "incoming")
    shutil.rmtree(incoming, ignore_errors=True)
    os.mkdir(incoming, mode=0o700)
    received = receive(sources[0], incoming, lambda count: report(name, count, "copying"))
    report(name, received["bytes"], "preparing")
    prepare(incoming)
    position = json.dumps({"position": received["position"], "donor": sources[0].name})
    Path(incoming, os.path.basename(settings.new_copy_file(name))).write_text(position, encoding="utf-8")
    run("chown", "--recursive", "--no-dereference", "mysql:mysql", incoming)
    aside = put_in_place(name, incoming)
    report(name, received["bytes"], "done")
    seconds = round(time.monotonic() - began, 1)
    return {"bytes": received["bytes"], "seconds": seconds, "donor": sources[0].name, "aside": aside}


def put_in_place(name: str, incoming: str) -> str:
    """Replace the data with a received copy. Return the directory with the previous data, "" if there was none."""
    data, aside = settings.data_directory(name), ""
    if os.path.isdir(data):
        run("systemctl", "stop", units.follow_unit(name), units.server_unit(name))
        aside = settings.path_of(name, time.strftime("before-%Y%m%dT%H%M%S"))
        os.rename(data, aside)
    os.rename(incoming, data)
    if aside:
        run("systemctl", "start", units.server_unit(name), units.follow_unit(name))
    return aside
