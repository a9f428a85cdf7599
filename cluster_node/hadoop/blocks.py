"""Move a DataNode's blocks from its former directories into the present ones. Usage: hadoop-blocks STEP FOLDER...

look     report the move
copy     copy the blocks while the DataNode runs; this comes before its new configuration is written
switch   stop the DataNode, copy what has changed, put the blocks in place, and start it

A DataNode finds a block under the same relative path in any of its directories. Each step can be repeated.
"""

import json
import os
import re
import shutil
import uuid
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.hadoop.block_files import STAGED, blocks_in, place, stage
from cluster_node.hadoop.connections import SETTINGS
from cluster_node.hadoop.pages import Settings, active_address, ha_state, read_bean
from cluster_node.hadoop.state import datanode_works

CONFIG = Path("/etc/cluster/hadoop/hdfs-site.xml")
MOVING = Path("/var/lib/cluster-hadoop/former-directories.json")  # exists from the copy to the end of the switch
UNIT, START_SECONDS = "cluster-hadoop-datanode", 1800


def used_folders() -> list[str]:
    """Return the directories of an unfinished move, of the configuration, and of the running DataNode."""
    config = CONFIG.read_text(encoding="utf-8") if CONFIG.exists() else ""
    listed = "".join(re.findall(r"<name>dfs\.datanode\.data\.dir</name><value>([^<]*)", config))
    running = volumes(read_json(SETTINGS)["address"]) if listed and os.path.exists(SETTINGS) else {}
    unfinished = read_json(MOVING) if MOVING.exists() else []
    return [*unfinished, *re.findall(r"file://([^,]+)", listed), *running]


def former_folders(targets: Sequence[Path]) -> list[Path]:
    """Return the directories that the DataNode has used, and that are no target under any name."""
    former: list[Path] = []
    for folder in map(Path, used_folders()):
        others = (other for other in (*targets, *former) if other.exists())
        if (folder / "current/VERSION").exists() and not any(map(folder.samefile, others)):
            former.append(folder)
    return former


def look(*folders: str) -> dict[str, Any]:
    """Return a report of the move."""
    targets = list(map(Path, folders))
    if not (sources := former_folders(targets)):
        return {"actions": ["finish the move of the blocks"] if MOVING.exists() else [], "diff": ""}
    for target in targets:
        if (target / "current/VERSION").exists() and value(target, "clusterID") != value(sources[0], "clusterID"):
            raise RefusedError(
                f"{target} has the blocks of another HDFS; move them away, or use another directory"
            )
    blocks = (files for source in sources for files in blocks_in(source).values())
    size = sum(stat.st_size for files in blocks for _, stat in files.values()) / 2**30
    text = f"move {size:.1f} GiB of blocks from {', '.join(map(str, sources))} to {', '.join(folders)}"
    return {"actions": [text], "diff": ""}


def value(folder: Path, key: str) -> str:
    """Return a value of a directory's file VERSION."""
    return "".join(re.findall(rf"(?m)^{key}=(.*)$", (folder / "current/VERSION").read_text(encoding="utf-8")))


def copy(*folders: str) -> dict[str, Any]:
    """Copy the blocks to the targets, where the DataNode does not see them yet. Return a report."""
    report, targets = look(*folders), list(map(Path, folders))
    if report["actions"]:
        sources = former_folders(targets)
        abandoned = {Path(folder) for folder in (read_json(MOVING) if MOVING.exists() else ())}
        write_atomically(MOVING, json.dumps(sorted({*map(str, (*sources, *targets, *abandoned))})))
        stage(sources, targets)
    return report


def adopt(target: Path, source: Path) -> None:
    """Make a target a directory of the DataNode that `source` belongs to."""
    own = value(target, "storageID") if (target / "current/VERSION").exists() else f"DS-{uuid.uuid4()}"
    for version in (*source.glob("current/BP-*/current/VERSION"), source / "current/VERSION"):
        path = target / version.relative_to(source)
        if path == target / "current/VERSION" or not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(path, re.sub(r"(?m)^storageID=.*$", f"storageID={own}", version.read_text()), 0o600)
    # With these caches, the DataNode would not look for the new blocks.
    for name in ("replicas", "dfsUsed"):
        for cache in target.glob(f"current/BP-*/current/{name}"):
            cache.unlink()


def move(targets: Sequence[Path]) -> None:
    """Finish the move while the DataNode is stopped. The former directories lose their blocks last."""
    if sources := former_folders(targets):
        stage(sources, targets)
        for target in targets:
            adopt(target, sources[0])
            place(target)
            run("chown", "--recursive", f"--reference={sources[0]}/current", f"{target}/current")
            run("sync", "--file-system", str(target))
    for source in sources:
        shutil.rmtree(source / STAGED, ignore_errors=True)
        (source / STAGED).parent.mkdir(exist_ok=True)
        os.rename(source / "current", source / STAGED)


def volumes(address: str) -> dict[str, Any]:
    """Return the directories that a DataNode has loaded; none if it does not answer."""
    return dict(json.loads(read_bean(address, "datanode", "DataNodeInfo").get("VolumeInfo") or "{}"))


def refuse_if_another_is_down(settings: Settings) -> None:
    """Raise RefusedError if a DataNode has stopped so recently that its blocks have not been copied again."""
    namenode = active_address(settings, "namenode")
    live = json.loads(read_bean(namenode, "namenode", "NameNodeInfo").get("LiveNodes", "{}")) if namenode else {}
    addresses = {row["xferaddr"].rpartition(":")[0] for row in live.values()}
    for node, address in settings["nodes"]["datanode"].items():
        if address in addresses and not volumes(address):
            raise RefusedError(f"the blocks were not moved, because the DataNode of {node} is down; repeat `up`")


def switch(*folders: str) -> None:
    """Let the DataNode use the targets. Raises RefusedError if it does not report its blocks afterwards."""
    settings, targets = read_json(SETTINGS), list(map(Path, folders))
    if volumes(settings["address"]):
        stage(former_folders(targets), targets)  # it may have waited long for its turn
        refuse_if_another_is_down(settings)
    run("systemctl", "daemon-reload")
    run("systemctl", "stop", UNIT)
    move(targets)
    run("systemctl", "start", UNIT)
    if any(ha_state(address, "namenode") for address in settings["nodes"]["namenode"].values()):
        failure = f"the DataNode has not reported its blocks; see: cluster logs -n {settings['node']} -s {UNIT}"
        wait_for(partial(datanode_works, settings), START_SECONDS, failure, 1.0)
    for folder in read_json(MOVING):
        shutil.rmtree(Path(folder, STAGED), ignore_errors=True)
    MOVING.unlink()


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "copy": copy, "switch": switch})
