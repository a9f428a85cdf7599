"""Write, test and restore snapshots of the metadata of HDFS. Usage: hadoop-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). A snapshot is a NameNode's
directory: the last image of the active NameNode, and the segments of this node's journal that follow it.
"""

import hashlib
import json
import os
import re
import shutil
from collections.abc import Iterable
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPException
from pathlib import Path

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.hadoop.connections import SETTINGS, connect, login
from cluster_node.hadoop.pages import PAGE_PORTS, active_address, read_bean, web_hdfs
from cluster_node.hadoop.storage import JOURNAL, NAME_FOLDER

JAVA, ABOUT = "/usr/local/lib/cluster/hadoop-java", "about.json"
SEGMENT = re.compile(r"edits_(?:inprogress_)?(\d+)(?:-(\d+))?")
ANSWERS = "Y\n" + "q\n" * 10  # begin to load the files, and quit at any damage


def count() -> int:
    """Return the number of files and directories; 0 if no NameNode is active."""
    namenode = active_address(read_json(SETTINGS), "namenode") if os.path.exists(SETTINGS) else ""
    return int(read_bean(namenode, "namenode", "FSNamesystem").get("FilesTotal", 0)) if namenode else 0


def top_names(namenode: str) -> set[str]:
    """Return the paths in the root directory."""
    rows = web_hdfs(namenode, "/", "op=LISTSTATUS").get("FileStatuses", {}).get("FileStatus", ())
    return {f"/{row['pathSuffix']}" for row in rows if re.fullmatch(r"[\w.-]+", row["pathSuffix"], re.ASCII)}


def write(folder: str) -> None:
    """Write a snapshot. Raises RefusedError if this node's journal has a gap."""
    settings, target = read_json(SETTINGS), Path(folder, "current")
    if not (namenode := active_address(settings, "namenode")):
        raise RefusedError("no NameNode is active")
    source, names = JOURNAL / settings["name"] / "current", top_names(namenode)
    if not (source / "VERSION").exists():
        raise RefusedError("this node has no journal")
    info = read_bean(namenode, "namenode", "NameNodeInfo")
    progress = json.loads(info["JournalTransactionInfo"])
    image = int(progress["MostRecentCheckpointTxId"])
    target.mkdir()
    fetch_image(namenode, image, target)
    copy_journal(source, target, image)
    version = (source / "VERSION").read_text().replace("JOURNAL_NODE", "NAME_NODE")
    (target / "VERSION").write_text(f"{version}blockpoolID={info['BlockPoolId']}\n")
    (target / "seen_txid").write_text(f"{image}\n")
    about = {
        "transaction": int(progress["LastAppliedOrWrittenTxId"]),
        "names": sorted(names & top_names(namenode)),
        "epochs": {name: (source / name).read_text() for name in ("last-promised-epoch", "last-writer-epoch")},
        "megabytes": settings["namenode_megabytes"],
    }
    Path(folder, ABOUT).write_text(json.dumps(about))


def fetch_image(namenode: str, transaction: int, folder: Path) -> None:
    """Download an image, as `hdfs dfsadmin -fetchImage` does, and write the checksum that a NameNode expects."""
    path, digest = folder / f"fsimage_{transaction:019}", hashlib.md5(usedforsecurity=False)
    try:
        with closing(connect(namenode, PAGE_PORTS["namenode"], 120)) as connection, path.open("wb") as file:
            connection.request("GET", f"/imagetransfer?getimage=1&txid={transaction}", headers=login(namenode))
            reply = connection.getresponse()
            while chunk := reply.read(1 << 20):
                file.write(chunk)
                digest.update(chunk)
    except (OSError, HTTPException) as error:
        raise RefusedError(f"the image of the metadata cannot be fetched: {error}") from None
    if reply.status != HTTPStatus.OK or reply.getheader("X-MD5-Digest") != digest.hexdigest():
        raise RefusedError(f"the NameNode did not send an intact {path.name}")
    Path(f"{path}.md5").write_text(f"{digest.hexdigest()} *{path.name}\n")


def copy_journal(source: Path, target: Path, image: int) -> None:
    """Copy the segments after an image. The open one comes first, because it is renamed when it ends."""
    for name in reversed(segments_after(os.listdir(source), image)):
        try:
            shutil.copyfile(source / name, target / name)
        except FileNotFoundError:
            [ended] = source.glob(f"edits_{name.rpartition('_')[2]}-*")
            shutil.copyfile(ended, target / ended.name)


def segments_after(names: Iterable[str], image: int) -> list[str]:
    """Return the segments from an image up to the open one. Raises RefusedError if one is missing."""
    by_start = {int(found[1]): found for found in map(SEGMENT.fullmatch, sorted(names, reverse=True)) if found}
    chosen, start = [], image + 1
    while found := by_start.get(start):
        chosen.append(found[0])
        if not found[2] and start == max(by_start):
            return chosen
        start = int(found[2]) + 1 if found[2] else -1
    raise RefusedError("this node's journal has a gap; see: cluster status")


def prove(folder: str) -> dict[str, int]:
    """Let a NameNode load the snapshot and save a new image. Raises RefusedError if that lacks anything."""
    about = read_json(f"{folder}/{ABOUT}")
    alone = ("env", f"HADOOP_CONF_DIR={folder}")  # it must not find the real JournalNodes
    java = (*alone, JAVA, f"-Xmx{about['megabytes']}m", f"-Djava.io.tmpdir={folder}")
    options = (f"-Ddfs.namenode.name.dir=file://{folder}", "-Dfs.defaultFS=hdfs://localhost:1", "-recover")
    run(*java, "org.apache.hadoop.hdfs.server.namenode.NameNode", *options, stdin=ANSWERS)
    image = max(Path(folder, "current").glob("fsimage_" + "[0-9]" * 19))
    viewer = "org.apache.hadoop.hdfs.tools.offlineImageViewer.OfflineImageViewerPB"
    run(*java, viewer, "-p", "Delimited", "-i", str(image), "-o", f"{folder}/listing")
    missing, entries = {*about["names"]}, -1  # the first line has the titles
    with open(f"{folder}/listing", encoding="utf-8", errors="replace") as listing:
        for line in listing:
            entries += 1
            missing.discard(line.partition("\t")[0])
    if missing or int(image.name.partition("_")[2]) < about["transaction"]:
        raise RefusedError(
            f"the snapshot ends before transaction {about['transaction']}, or lacks {sorted(missing)}"
        )
    return {"entries": entries, "compared": len(about["names"])}


def put(folder: str, target: str) -> None:
    """Create the directories of a NameNode and of a JournalNode below `target`."""
    name = Path(f"{target}{NAME_FOLDER}", "current")
    journal = Path(f"{target}{JOURNAL}", read_json(SETTINGS)["name"], "current")
    name.parent.mkdir(parents=True)
    journal.mkdir(parents=True)
    shutil.move(f"{folder}/current", name)
    for segment in name.glob("edits_*"):
        segment.rename(journal / segment.name)
    (journal / "VERSION").write_text((name / "VERSION").read_text().replace("NAME_NODE", "JOURNAL_NODE"))
    for file, text in read_json(f"{folder}/{ABOUT}")["epochs"].items():
        (journal / file).write_text(text)
    run("chown", "-R", "hdfs:hdfs", str(name.parents[1]))
    run("chmod", "-R", "u=rwX,go=", str(name.parents[1]))


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"count": count, "write": write, "prove": prove, "put": put})
