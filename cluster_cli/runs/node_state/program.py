"""Detect on a node whether anything has changed since the last successful run.

The argument is a request as JSON. The state covers everything that roles may have written or started, with one
digest for each kind:

files      owner, mode, size and change time of configuration files, programs and users' SSH keys
units      services: since when they run, whether they start at boot, and their files
packages   time of the last change by dpkg
firewall   loaded rules of the cluster's table
kernel     values of all configured settings
addresses  hostname, interfaces, addresses and routes, without virtual IPs
databases  settings, accounts, schemas and members of database servers; standby copies and backup repositories

If only `databases` differs, only the roles of databases are applied. Any other difference applies all roles, even
a difference in something that no role manages.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from stat import S_ISDIR
from typing import Any

from cluster_cli.nodes.systemd import properties

FOLDER = Path("/var/lib/cluster")
RECORD = FOLDER / "state.json"
PREVIOUS = Path("/run/cluster/previous")  # previous versions of files, for services that fail with the new ones
TREES = ("/etc", "/usr/local", "/root/.ssh", "/var/spool/cron")
WRITTEN_BY_OTHERS = {"/etc/resolv.conf", "/etc/mtab", "/etc/adjtime"}
PROPERTIES = "Unit.Id", "Unit.ActiveState", "Unit.UnitFileState", "Unit.InvocationID", "Service.Type"
UNIT_FOLDERS = "/run/systemd/system", "/usr/lib/systemd/system"  # besides /etc
ENDED = {("enabled", "inactive"), ("enabled", "failed"), ("enabled", "deactivating")}
SERVERS = Path("/run/mysqld")
DATABASES = """SHOW GLOBAL VARIABLES
WHERE Variable_name NOT LIKE '%gtid%' AND Variable_name != 'wsrep_start_position';
SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_size', 'wsrep_cluster_status', 'wsrep_local_state');
SHOW DATABASES;
CHECKSUM TABLE mysql.global_priv, mysql.user, mysql.db, mysql.tables_priv, mysql.columns_priv, mysql.procs_priv,
mysql.roles_mapping, mysql.role_edges, mysql.global_grants;
SHOW ALL SLAVES STATUS; SHOW REPLICA STATUS;
SELECT member_host, member_state, member_role FROM performance_schema.replication_group_members ORDER BY 1;"""
COMPARED_LINE = re.compile(
    r"\s*(Variable_name|Value|Database|Table|Checksum|(Master|Source)_(Host|Port)"
    r"|(Slave|Replica)_(IO|SQL)_Running|SQL_Delay|Last_(IO|SQL)_Errno|member_\w+): .*",
    re.IGNORECASE,
)
Row = dict[str, Any]


def main(request: Row) -> None:
    """Print the current state and the last successful run's record. With `roles`, write a new record instead."""
    if "roles" in request:
        remember(request)
        return
    print(json.dumps({"state": state(request), "record": document(RECORD), "now": time.time()}))


def remember(request: Row) -> None:
    """Write the record of a successful run.

    No record is written if a file differs from what a role wrote, or if a service that a role started is not
    running. The request's `at` is the time when all roles were last applied; 0 means now.
    """
    shutil.rmtree(PREVIOUS, ignore_errors=True)
    RECORD.unlink(missing_ok=True)
    if not changed_files() and not ended_services():
        draft = RECORD.with_suffix(".new")
        record = {"at": request["at"] or time.time(), "roles": request["roles"], "state": state(request)}
        draft.write_text(json.dumps(record))
        draft.rename(RECORD)


def state(request: Row) -> dict[str, str]:
    """Return the digest of each kind of state.

    In the request, `trees` lists further directories to cover, and `virtual` lists the virtual IPs, which are
    ignored because they move between nodes.
    """
    ledger = document(FOLDER / "ledger.json")
    return {
        "files": digest([*files({*TREES, *homes(), *request["trees"]}), *elsewhere(ledger)]),
        "units": digest(units(ledger.get("services", []))),
        "packages": digest([described("/var/lib/dpkg/status")]),
        "firewall": digest([output("nft", "-st", "list", "table", "inet", "cluster")]),
        "kernel": digest(kernel()),
        "addresses": digest(addresses(request["virtual"])),
        "databases": digest([*databases(), *copies()]),
    }


def digest(rows: Iterable[object]) -> str:
    """Return one digest of many rows."""
    return hashlib.sha256(json.dumps(list(rows)).encode()).hexdigest()[:16]


def document(path: Path) -> Row:
    """Return a JSON document, empty when there is none."""
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):
        return {}


def output(*words: str) -> str:
    """Return the standard output of a program, or "" if it is not installed."""
    try:
        return subprocess.run(words, capture_output=True, text=True, errors="replace", check=False).stdout
    except FileNotFoundError:
        return ""


def files(trees: Iterable[str]) -> Iterator[object]:
    """Yield a row for each file and directory in these trees."""
    for tree in sorted(trees):
        yield described(tree)
        for folder, inner, names in os.walk(tree):
            inner.sort()
            for name in sorted([*inner, *names]):
                if (path := f"{folder}/{name}") not in WRITTEN_BY_OTHERS:
                    yield described(path)


def described(path: str) -> object:
    """Return a file's attributes. They include the change time (ctime), which changes with every write."""
    try:
        info = os.lstat(path)
    except FileNotFoundError:
        return [path]
    access = [path, info.st_mode, info.st_uid, info.st_gid]
    return access if S_ISDIR(info.st_mode) else [*access, info.st_size, info.st_ctime_ns]


def homes() -> list[str]:
    """Return the directories with users' SSH keys."""
    rows = (line.split(":") for line in Path("/etc/passwd").read_text(errors="replace").splitlines())
    return [f"{row[5]}/.ssh" for row in rows if len(row) > 6 and row[5].startswith("/home/")]


def elsewhere(ledger: Row) -> Iterator[object]:
    """Yield a row for each file that a role wrote outside of TREES.

    Args:
        ledger: The content of ledger.json, in which the roles record the files and services that they changed.
    """
    written = {
        *ledger.get("created", []),
        *ledger.get("replaced", []),
        *(row[0] for row in ledger.get("modes", [])),
    }
    yield from (described(path) for path in sorted(written) if not path.startswith(TREES))


def units(started: Iterable[str]) -> Iterator[object]:
    """Yield a row for each service that a role started or that starts at boot.

    For a one-shot service, the row shows whether it failed, but not when it ran.
    """
    wanted = {path.name for path in Path("/etc/systemd/system").glob("*.wants/*")}
    for known in shown({*wanted, *started}):
        if known.get("Type") == "oneshot":
            known |= {"InvocationID": "", "ActiveState": str(known["ActiveState"] == "failed")}
        places = [f"{folder}/{known['Id']}" for folder in UNIT_FOLDERS]
        yield [sorted(known.items()), *files([*places, *(f"{place}.d" for place in places)])]


def shown(names: Iterable[str]) -> list[Row]:
    """Return the properties of these units. A name without a suffix means a service."""
    full = sorted({name if "." in name else f"{name}.service" for name in names})
    try:
        return properties(full, PROPERTIES)
    except OSError:  # the state then differs from the recorded one, and all roles are applied
        return []


def ended_services() -> list[str]:
    """Return the services that are not running, although a role started them and they are enabled at boot."""
    started = document(FOLDER / "ledger.json").get("services", [])
    lasting = (each for each in shown(started) if each.get("Type") != "oneshot")
    return [each["Id"] for each in lasting if (each["UnitFileState"], each["ActiveState"]) in ENDED]


def kernel() -> Iterator[object]:
    """Yield the current value of each setting in /etc/sysctl.d."""
    for path in sorted(Path("/etc/sysctl.d").glob("*.conf")):
        for key in re.findall(r"^\s*-?([\w./-]+)\s*=", path.read_text(errors="replace"), re.MULTILINE):
            try:
                yield [key, Path("/proc/sys", key.replace(".", "/")).read_text(errors="replace")]
            except OSError:
                yield [key]


def addresses(virtual: Iterable[str]) -> Iterator[object]:
    """Yield the node's name, its interfaces with their addresses, and its routes."""
    yield os.uname().nodename
    for row in json.loads(output("ip", "-details", "-json", "address") or "[]"):
        link = row.get("linkinfo", {})
        kind = [link.get("info_kind"), *(link.get("info_data", {}).get(key) for key in ("mode", "id"))]
        yield [row["ifname"], row.get("mtu"), row.get("address"), row.get("master"), *kind]
        yield sorted(each["local"] for each in row["addr_info"] if each["local"] not in virtual)
    yield sorted(line.strip() for line in output("ip", "route").splitlines())


def databases() -> Iterator[object]:
    """Yield the state of each database server on this node, without values that change with every write."""
    client = ("mariadb", "--no-defaults", "--skip-ssl") if shutil.which("mariadb") else ("mysql", "--no-defaults")
    for path in sorted(SERVERS.glob("*.sock")):
        if path.name != "mysqlx.sock":  # it uses another protocol
            options = ["--connect-timeout=5", f"--socket={path}", "--force", "--vertical"]
            said = output(*client, *options, f"--execute={DATABASES}")  # --force skips unsupported statements
            yield [path.name, [line.strip() for line in said.splitlines() if COMPARED_LINE.fullmatch(line)]]


def copies() -> Iterator[object]:
    """Yield a row for the repository of a backup node, and for each copy on a standby node."""
    if store := document(Path("/etc/cluster/backup.json")).get("store"):
        yield described(f"{store}/config")
    yield from (described(str(path)) for path in sorted(Path("/var/lib/cluster-standby").glob("*/data/mysql")))


def changed_files() -> list[str]:
    """Return the files that differ from what the roles wrote."""
    return [path for path, left in document(FOLDER / "files.json").items() if content_digest(path) != left]


def content_digest(path: str) -> str:
    """Return the SHA-256 of a file, empty when it cannot be read."""
    try:
        return hashlib.sha256(Path(path).read_bytes()).hexdigest()
    except OSError:
        return ""


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
