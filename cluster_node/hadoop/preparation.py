"""Install Hadoop, and give a NameNode its metadata. Usage: hadoop-preparation STEP.

look HOME VERSION FOLDER...    report what must be installed, and which data this node has
install HOME VERSION ARCHIVE   unpack the archive into HOME, and delete it
stop REALM look|apply          stop the servers if they have another realm
trust AUTHORITY look|apply     give Java the certificates of the CA
format                         create an empty file system; Hadoop refuses if there is one
copy                           copy the metadata from the other NameNode
"""

import re
import shutil
import time
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.steps import run_step
from cluster_node.hadoop.connections import SETTINGS, kerberos
from cluster_node.hadoop.pages import ha_state
from cluster_node.hadoop.storage import JOURNAL, NAME_FOLDER

FOLDER = Path(SETTINGS).parent
AS_HDFS = ("runuser", "-u", "hdfs", "--", "env", "-C", "/", f"HADOOP_CONF_DIR={FOLDER}")
NAMENODE = ("/usr/local/lib/cluster/hadoop-java", "org.apache.hadoop.hdfs.server.namenode.NameNode")
SERVERS = ("nodemanager", "resourcemanager", "zkfc", "namenode", "datanode", "journalnode")


def namenode(*arguments: str) -> None:
    """Run a command of the NameNode, with its account and key."""
    run(*AS_HDFS, *([f"KRB5KEYTAB={FOLDER}/hdfs.keytab"] if kerberos() else []), *NAMENODE, *arguments)


def stop_for(realm: str, mode: str) -> dict[str, Any]:
    """Stop the servers if they have another realm, or none. They could not work with those that have restarted."""
    units = [f"cluster-hadoop-{server}" for server in SERVERS] if kerberos().get("realm", "") != realm else []
    if (
        running := [it for it in units if systemctl("is-active", it).stdout.strip() != "inactive"]
    ) and mode == "apply":
        for unit in running:
            run("systemctl", "stop", unit)
        shutil.rmtree(
            "/var/lib/cluster-hadoop/nodemanager/local/usercache", ignore_errors=True
        )  # it gets new owners
    return {"actions": [f"stop {unit}" for unit in running], "diff": ""}


def trust(authority: str, mode: str) -> dict[str, Any]:
    """Give Java the certificates of the CA. Java's file differs each time, so a copy of its source is kept."""
    store, source, text = FOLDER / "truststore.p12", FOLDER / "truststore.pem", Path(authority)
    if store.exists() and source.exists() and source.read_bytes() == text.read_bytes():
        return {"actions": [], "diff": ""}
    if mode == "apply":
        (new := store.with_suffix(".new")).unlink(missing_ok=True)
        for number, pem in enumerate(re.findall("-+BEGIN.*?-+END CERTIFICATE-+", text.read_text(), re.DOTALL)):
            options = ("-noprompt", "-storetype", "pkcs12", "-storepass", "public", "-alias", f"ca{number}")
            run("keytool", "-importcert", *options, "-keystore", str(new), stdin=pem)
        new.chmod(0o644)
        new.replace(store)
        write_atomically(source, text.read_text())
    return {"actions": [f"write {store}"], "diff": ""}


def look(home: str, version: str, *block_folders: str) -> dict[str, Any]:
    """Return the state of this node. HOME has a part of the checksum in its name, and is complete if it exists."""
    is_installed = Path(home).is_dir() and Path(home).with_name("current").resolve() == Path(home).resolve()
    has_metadata = (NAME_FOLDER / "current/VERSION").exists()
    has_blocks = any(any(Path(folder).glob("current/BP-*")) for folder in block_folders)
    return {
        "actions": [] if is_installed else [f"install Hadoop {version}"],
        "diff": "",
        "has_metadata": has_metadata,
        "has_data": has_metadata or has_blocks or any(JOURNAL.glob("*/current/VERSION")),
        "has_nodemanager": systemctl("is-enabled", "cluster-hadoop-nodemanager").returncode == 0,
    }


def install(home: str, version: str, archive: str) -> None:
    """Unpack an archive, and point `current` to it. The version before stays, because servers still use it."""
    target = Path(home)
    current, work = target.with_name("current"), target.with_name("incomplete")
    try:
        if not target.is_dir():
            unpack(archive, version, work)
            work.rename(target)
    finally:
        shutil.rmtree(work, ignore_errors=True)
        Path(archive).unlink()
    for old in {*target.parent.resolve().glob("[0-9]*")} - {target.resolve(), current.resolve()}:
        shutil.rmtree(old)
    run("ln", "--symbolic", "--force", "--no-dereference", target.name, str(current))


def unpack(archive: str, version: str, folder: Path) -> None:
    """Unpack all but the manual. Raises RefusedError if the archive has another content."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    run("tar", "-xf", archive, "-C", str(folder), "--no-same-owner", "--strip-components=1", "--exclude=share/doc")
    if not any(folder.glob(f"share/hadoop/**/hadoop-hdfs-{version}.jar")):
        raise RefusedError(
            f"the archive does not have Hadoop {version}; check `hadoop.version` and `hadoop.source`"
        )
    run("chmod", "-R", "u=rwX,go=rX", str(folder))
    run("sync", "--file-system", str(folder))


def format_new() -> None:
    """Create the metadata of an empty file system."""
    namenode("-format", "-nonInteractive")


def copy() -> None:
    """Copy the metadata from the other NameNode. Raises RefusedError if that does not run."""
    settings = read_json(SETTINGS)
    if not any(ha_state(address, "namenode") for address in settings["nodes"]["namenode"].values()):
        raise RefusedError(
            "this NameNode has no metadata, and the other one does not answer. Nothing was formatted. "
            "Start all nodes of HDFS. If both NameNodes have lost their metadata, "
            "run `cluster restore hadoop --to cluster`, and then `cluster up`"
        )
    if (rest := NAME_FOLDER / "current").exists() and not (rest / "VERSION").exists():  # of an interrupted copy
        rest.rename(NAME_FOLDER.with_name(f"name.incomplete-{int(time.time())}"))
    namenode("-bootstrapStandby", "-nonInteractive")


def main() -> None:
    """Execute the step that the command line names."""
    run_step(
        __doc__,
        {"look": look, "install": install, "stop": stop_for, "trust": trust, "format": format_new, "copy": copy},
    )
