"""Detect whether a node's state has changed since the last successful run. This program runs on the node.

The argument is a JSON request. The state covers everything that roles may have written or started. There is one
digest for each kind of state:

files      owner, mode, size and change time of configuration files, programs and users' SSH keys
units      for each service: when it started, whether it starts at boot, and its unit files
packages   time of the last change of the request's `package_database`
firewall   loaded rules of the cluster's table, of ufw and of firewalld
kernel     values of all configured settings, and what LVS has changed
addresses  hostname, interfaces, addresses and routes, without virtual IPs
databases  settings, accounts, schemas and members of database servers; data on standby nodes; backup repositories
pacemaker  Pacemaker's configuration, only on its members

If only the digest `databases` has changed, the next run applies only the database roles again. If any other digest
has changed, the next run applies all roles, even if no role manages the thing that changed.
"""

import hashlib
import json
import os
import re
import shutil
import sys
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from stat import S_ISDIR
from typing import Any

from cluster_node.base.commands import command_output
from cluster_node.base.systemd_bus import properties

FOLDER = Path("/var/lib/cluster")
RECORD_FILE = FOLDER / "state.json"
LEDGER_FILE = FOLDER / "ledger.json"  # missing on a node that `cluster` has not changed yet
# the old versions of replaced files, kept in case a service fails with the new versions
PREVIOUS_FOLDER = Path("/run/cluster/previous")
TREES = ("/etc", "/usr/local", "/root/.ssh", "/var/spool/cron")
WRITTEN_BY_OTHERS = {"/etc/resolv.conf", "/etc/mtab", "/etc/adjtime"}
PROPERTIES = "Unit.Id", "Unit.ActiveState", "Unit.UnitFileState", "Unit.InvocationID", "Service.Type"
UNIT_FOLDERS = "/run/systemd/system", "/usr/lib/systemd/system"  # besides /etc
STOPPED_STATES = {("enabled", "inactive"), ("enabled", "failed"), ("enabled", "deactivating")}
SOCKET_FOLDER = Path("/run/mysqld")
DATABASE_QUERIES = """SHOW GLOBAL VARIABLES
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
FIREWALLD_CHAIN = "filter_IN_policy_cluster-ports_allow"  # see cluster_node/firewalls/firewalld.py
DOCKER_BRIDGE = re.compile(r"docker0|br-[0-9a-f]{12}")
# The links of pods with the built-in network, Calico and Cilium, and the routes that Calico learns.
POD_LINK = re.compile(r"veth[0-9a-f]{8}|(cali|lxc|cilium_)\w+|tunl0|vxlan\.calico|bird")
Row = dict[str, Any]


def main(request: Row) -> None:
    """Print the current state and the last successful run's record. With `roles`, write a record instead."""
    if "roles" in request:
        write_record(request)
        return
    state, record = state_digests(request), read_document(RECORD_FILE)
    print(json.dumps({"state": state, "record": record, "now": time.time(), "new": not LEDGER_FILE.exists()}))


def write_record(request: Row) -> None:
    """Write the record of a successful run.

    No record is written if a file was changed after a role wrote it, or if a service that a role started is not
    running. The request's `at` is the time when all roles were last applied, or 0 for the current time.
    """
    shutil.rmtree(PREVIOUS_FOLDER, ignore_errors=True)
    RECORD_FILE.unlink(missing_ok=True)
    if not changed_files() and not stopped_services():
        temp_file = RECORD_FILE.with_suffix(".new")
        record = {"at": request["at"] or time.time(), "roles": request["roles"], "state": state_digests(request)}
        temp_file.write_text(json.dumps(record))
        temp_file.rename(RECORD_FILE)


def state_digests(request: Row) -> dict[str, str]:
    """Return the digest of each kind of state.

    In the request, `trees` lists further directories to cover, and `virtual` lists the virtual IPs. The digests
    ignore virtual IPs, because these move between nodes.
    """
    ledger = read_document(LEDGER_FILE)
    return {
        "files": digest([*file_rows({*TREES, *ssh_folders(), *request["trees"]}), *other_file_rows(ledger)]),
        "units": digest(unit_rows(ledger.get("services", []))),
        "packages": digest([file_attributes(request["package_database"])]),
        "firewall": digest(firewall_rows()),
        "kernel": digest([*sysctl_rows(), *lvs_rows()]),
        "addresses": digest(network_rows(request["virtual"])),
        "databases": digest([*database_rows(), *data_copy_rows()]),
        **({"pacemaker": digest(pacemaker_rows())} if shutil.which("cibadmin") else {}),
    }


def digest(rows: Iterable[object]) -> str:
    """Return one digest of many rows."""
    return hashlib.sha256(json.dumps(list(rows)).encode()).hexdigest()[:16]


def read_document(path: Path) -> Row:
    """Return the JSON object in a file, or {} if the file is missing or invalid."""
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):
        return {}


def file_rows(trees: Iterable[str]) -> Iterator[object]:
    """Yield a row for each file and directory in these trees."""
    for tree in sorted(trees):
        yield file_attributes(tree)
        for folder, subfolders, names in os.walk(tree):
            subfolders.sort()
            for name in sorted([*subfolders, *names]):
                if (path := f"{folder}/{name}") not in WRITTEN_BY_OTHERS:
                    yield file_attributes(path)


def file_attributes(path: str) -> object:
    """Return a file's attributes. They include the change time (ctime), which changes with every write."""
    try:
        info = os.lstat(path)
    except FileNotFoundError:
        return [path]
    access = [path, info.st_mode, info.st_uid, info.st_gid]
    return access if S_ISDIR(info.st_mode) else [*access, info.st_size, info.st_ctime_ns]


def ssh_folders() -> list[str]:
    """Return the directories with users' SSH keys."""
    rows = (line.split(":") for line in Path("/etc/passwd").read_text(errors="replace").splitlines())
    return [f"{row[5]}/.ssh" for row in rows if len(row) > 6 and row[5].startswith("/home/")]


def other_file_rows(ledger: Row) -> Iterator[object]:
    """Yield a row for each file that a role wrote outside of TREES.

    Args:
        ledger: The content of ledger.json, in which the roles record the files and services that they changed.
    """
    written = {
        *ledger.get("created", []),
        *ledger.get("replaced", []),
        *(row[0] for row in ledger.get("modes", [])),
    }
    yield from (file_attributes(path) for path in sorted(written) if not path.startswith(TREES))


def unit_rows(started: Iterable[str]) -> Iterator[object]:
    """Yield a row for each service that a role started or that starts at boot.

    For a one-shot service, the row shows whether it failed, but not when it ran.
    """
    enabled = {path.name for path in Path("/etc/systemd/system").glob("*.wants/*")}
    for unit in unit_properties({*enabled, *started}):
        if unit.get("Type") == "oneshot":
            unit |= {"InvocationID": "", "ActiveState": str(unit["ActiveState"] == "failed")}
        unit_paths = [f"{folder}/{unit['Id']}" for folder in UNIT_FOLDERS]
        yield [sorted(unit.items()), *file_rows([*unit_paths, *(f"{unit_path}.d" for unit_path in unit_paths)])]


def unit_properties(names: Iterable[str]) -> list[Row]:
    """Return the properties of these units. A name without a suffix means a service."""
    full_names = sorted({name if "." in name else f"{name}.service" for name in names})
    try:
        return properties(full_names, PROPERTIES)
    except OSError:  # the state then differs from the recorded one, and all roles are applied
        return []


def stopped_services() -> list[str]:
    """Return the services that are not running, although a role started them and they are enabled at boot."""
    started = read_document(LEDGER_FILE).get("services", [])
    long_running = (unit for unit in unit_properties(started) if unit.get("Type") != "oneshot")
    return [unit["Id"] for unit in long_running if (unit["UnitFileState"], unit["ActiveState"]) in STOPPED_STATES]


def firewall_rows() -> Iterator[object]:
    """Yield the loaded rules of the cluster's table, and of ufw and firewalld if they are installed."""
    yield command_output("nft", "-st", "list", "table", "inet", "cluster")
    if os.path.exists("/etc/cluster/kubernetes.json"):
        yield command_output("nft", "-st", "list", "table", "ip", "cluster_pods")
    if os.path.exists("/etc/ufw/ufw.conf"):
        yield command_output("iptables", "-w", "-S", "ufw-user-input")
        yield command_output("ip6tables", "-w", "-S", "ufw6-user-input")
    if os.path.exists("/usr/bin/firewall-cmd"):
        yield command_output("systemctl", "is-active", "firewalld")
        yield command_output("nft", "-st", "list", "chain", "inet", "firewalld", FIREWALLD_CHAIN)


def sysctl_rows() -> Iterator[object]:
    """Yield the current value of each setting in /etc/sysctl.d."""
    for path in sorted(Path("/etc/sysctl.d").glob("*.conf")):
        for key in re.findall(r"^\s*-?([\w./-]+)\s*=", path.read_text(errors="replace"), re.MULTILINE):
            try:
                yield [key, Path("/proc/sys", key.replace(".", "/")).read_text(errors="replace")]
            except OSError:
                yield [key]


def lvs_rows() -> Iterator[object]:
    """Yield a director's services and servers, without their counters, and what a real server lacks."""
    if os.path.exists("/run/cluster-lvs"):
        yield [line.split()[:4] for line in command_output("ipvsadm", "--list", "--numeric").splitlines()]
        yield command_output("ipvsadm", "--list", "--daemon")
    if os.path.exists("/run/cluster-lvs-server"):
        yield command_output(sys.executable, "-IB", "/usr/local/lib/cluster/lvs-server", "missing")


def network_rows(virtual_ips: Iterable[str]) -> Iterator[object]:
    """Yield the node's name, its interfaces with their addresses, and its routes."""
    yield os.uname().nodename
    has_pods = os.path.exists("/etc/cluster/kubernetes.json")
    changing = re.compile(f"{DOCKER_BRIDGE.pattern}|{POD_LINK.pattern}") if has_pods else DOCKER_BRIDGE
    for row in json.loads(command_output("ip", "-details", "-json", "address") or "[]"):
        if changing.fullmatch(row.get("master") or row["ifname"]):  # these change with each container
            continue
        link = row.get("linkinfo", {})
        kind = [link.get("info_kind"), *(link.get("info_data", {}).get(key) for key in ("mode", "id"))]
        yield [row["ifname"], row.get("mtu"), row.get("address"), row.get("master"), *kind]
        yield sorted(info["local"] for info in row["addr_info"] if info["local"] not in virtual_ips)
    routes = command_output("ip", "route").splitlines()
    yield sorted(line.strip() for line in routes if not any(map(changing.fullmatch, line.split())))


def database_rows() -> Iterator[object]:
    """Yield the state of each database server on this node, without values that change with every write."""
    client = ("mariadb", "--no-defaults", "--skip-ssl") if shutil.which("mariadb") else ("mysql", "--no-defaults")
    for path in sorted(SOCKET_FOLDER.glob("*.sock")):
        if path.name != "mysqlx.sock":  # that socket uses another protocol
            options = ["--connect-timeout=5", f"--socket={path}", "--force", "--vertical"]
            # --force skips unsupported statements
            stdout = command_output(*client, *options, f"--execute={DATABASE_QUERIES}")
            yield [path.name, [line.strip() for line in stdout.splitlines() if COMPARED_LINE.fullmatch(line)]]


def pacemaker_rows() -> Iterator[object]:
    """Yield Pacemaker's configuration, and how often its resources have failed."""
    configuration, _, status = command_output("cibadmin", "--query", "--timeout=5").partition("<status")
    yield configuration.partition("<configuration")[2]
    yield sorted(re.findall(r'name="fail-count-[^>]*', status))


def data_copy_rows() -> Iterator[object]:
    """Yield a row for the repository of a backup node, and for each database copy on a standby node."""
    if store := read_document(Path("/etc/cluster/backup.json")).get("store"):
        yield file_attributes(f"{store}/config")
    yield from (
        file_attributes(str(path)) for path in sorted(Path("/var/lib/cluster-standby").glob("*/data/mysql"))
    )


def changed_files() -> list[str]:
    """Return the files that were changed after the roles wrote them."""
    return [
        path for path, expected in read_document(FOLDER / "files.json").items() if content_digest(path) != expected
    ]


def content_digest(path: str) -> str:
    """Return the SHA-256 of a file, or "" if the file cannot be read."""
    try:
        return hashlib.sha256(Path(path).read_bytes()).hexdigest()
    except OSError:
        return ""


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
