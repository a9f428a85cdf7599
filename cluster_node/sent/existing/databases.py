"""Print a JSON report about the data directory of this node's database server.

These keys are always present:

directory    The path of the data directory.
mounted      Whether the directory is a mount point.
free         The bytes that are available for a copy of a database.

These keys are present only if the directory has data:

engine       "mariadb" or "mysql".
running      Whether the database server is running.
problem      The reason why root cannot log in, or "".
joined       Whether the data already belongs to a database that `cluster` manages.
group        The UUID of the data's Galera group.
configured   Whether `cluster` has configured Galera on this node.
bytes        The total size of the data.

These keys are present only if there is data and `joined` is false:

schemas      The size in bytes of each schema, without the system schemas.
local        The tables that do not use InnoDB.
"""

import json
import os
import re
import shlex
import subprocess
from pathlib import Path

DEFAULT_DIRECTORY = "/var/lib/mysql"
GALERA_CONFIG = Path("/etc/mysql/mariadb.conf.d/90-cluster.cnf")  # written by the role `galera`
SERVERS = "mariadbd", "mysqld"
SYSTEM_SCHEMAS = {"information_schema", "mysql", "performance_schema", "sys", "lost+found"}
EXAMPLE_SCHEMA = "test"  # a schema that installers create; it is reported only if it has tables
ASIDE_DIRS = "cluster-aside", ".cluster-aside"
NOT_SCHEMAS = re.compile(r"[#.]|cluster-aside$")
# these database users exist in every database that `cluster` manages
ACCOUNTS = b"cluster-doorbell", b"cluster_replication"
ACCOUNT_FILES = "mysql/global_priv.MAD", "mysql.ibd"  # where MariaDB and MySQL store their users
NON_INNODB_SUFFIXES = ".MYI", ".MAI", ".CSV", ".ARZ"
# files of an incomplete copy
UNFINISHED_COPY_FILES = ("sst_in_progress", "wsrep_sst_in_progress", "cluster-copy.json")
CLIENTS = {
    "mariadb": ("mariadb", "--no-defaults", "--skip-ssl"),
    "mysql": ("mysql", "--no-defaults"),
}
ACCESS_DENIED = "ERROR 1045", "ERROR 1698"
COUNT_ACCOUNTS = "SELECT COUNT(*) FROM mysql.user WHERE user IN ('cluster-doorbell', 'cluster_replication')"
NO_GROUP = "00000000-0000-0000-0000-000000000000"
CHUNK = 1 << 20


def run(*args: str) -> "tuple[int, str, str]":
    """Run a command. Return its exit code, stdout and stderr.

    The exit code is 127 if the command is missing or times out.
    """
    try:
        process = subprocess.run(args, capture_output=True, text=True, errors="replace", timeout=20)
    except (FileNotFoundError, subprocess.TimeoutExpired) as error:
        return 127, "", str(error)
    return process.returncode, process.stdout, process.stderr


def data_directory() -> Path:
    """Return the data directory from the server's configuration."""
    for server in SERVERS:
        code, out, _ = run(server, "--print-defaults")
        if code == 0:
            directories = [word.partition("=")[2] for word in shlex.split(out) if word.startswith("--datadir=")]
            return Path(directories[-1] if directories else DEFAULT_DIRECTORY)
    return Path(DEFAULT_DIRECTORY)


def is_running() -> bool:
    """Return whether the distribution's systemd unit `mariadb` or `mysql` is active."""
    return any(run("systemctl", "is-active", unit)[1].strip() == "active" for unit in ("mariadb", "mysql"))


def has_accounts(directory: Path) -> bool:
    """Return whether the files of a stopped server contain the database users that `cluster` creates."""
    for path in (directory / name for name in ACCOUNT_FILES):
        if path.exists():
            with path.open("rb") as handle:
                tail = b""
                while chunk := handle.read(CHUNK):
                    if any(account in tail + chunk for account in ACCOUNTS):
                        return True
                    tail = chunk[-32:]
    return False


def galera_group(directory: Path) -> str:
    """Return the UUID of the Galera group that the data belongs to, or "" if there is none."""
    state = directory / "grastate.dat"
    match = re.search(r"^uuid:\s*(\S+)", state.read_text(), re.MULTILINE) if state.exists() else None
    return match[1] if match and match[1] != NO_GROUP else ""


def directory_size(directory: Path) -> int:
    """Return the total size of the files in a directory, excluding data that was set aside."""
    total = 0
    for folder, folders, names in os.walk(directory):
        folders[:] = [name for name in folders if name not in ASIDE_DIRS]
        for path in (Path(folder, name) for name in names):
            try:
                total += path.lstat().st_size
            except FileNotFoundError:  # a temporary file was deleted meanwhile
                continue
    return total


def decode_name(file_name: str) -> str:
    """Decode a file name to a schema or table name (MariaDB manual, "Identifier to File Name Mapping")."""
    return re.sub("@([0-9a-f]{4})", lambda code: chr(int(code[1], 16)), file_name)


def list_schemas(directory: Path) -> "dict[str, object]":
    """Return the size of each schema (key `schemas`), and the tables that do not use InnoDB (key `local`)."""
    schemas: dict[str, int] = {}
    non_innodb = []
    for folder in sorted(directory.iterdir()):
        if folder.name in SYSTEM_SCHEMAS or NOT_SCHEMAS.match(folder.name) or not folder.is_dir():
            continue
        files = [path for path in folder.iterdir() if path.name != "db.opt"]
        if (
            files or folder.name != EXAMPLE_SCHEMA
        ):  # report other schemas even without tables, because they can still have procedures and events
            schemas[decode_name(folder.name)] = directory_size(folder)
            non_innodb += [f"{folder.name}.{path.stem}" for path in files if path.suffix in NON_INNODB_SUFFIXES]
    return {"schemas": schemas, "local": sorted(map(decode_name, non_innodb))}


def free_bytes(directory: Path) -> int:
    """Return the free bytes in the file system of a directory. The directory need not exist yet."""
    existing = next(path for path in (directory, *directory.parents) if path.is_dir())
    stats = os.statvfs(existing)
    return stats.f_bavail * stats.f_frsize


def report() -> "dict[str, object]":
    """Return the state of the data directory, with the keys that the module docstring lists."""
    directory = data_directory()
    state: dict[str, object] = {"directory": str(directory), "free": free_bytes(directory)}
    state["mounted"] = run("mountpoint", "-q", str(directory))[0] == 0
    # an incomplete copy from another node counts as free space, because the next copy replaces it
    if any((directory / name).exists() for name in UNFINISHED_COPY_FILES):
        return state | {"free": free_bytes(directory) + directory_size(directory)}
    if not (directory / "mysql").is_dir():
        return state
    engine = "mysql" if (directory / "mysql.ibd").exists() else "mariadb"
    running = is_running()
    code, out, err = (
        run(*CLIENTS[engine], "--connect-timeout=3", "-BNe", COUNT_ACCOUNTS) if running else (1, "", "")
    )
    joined = out.strip() != "0" if code == 0 else has_accounts(directory)
    state |= {"engine": engine, "running": running, "joined": joined, "group": galera_group(directory)}
    state["configured"] = GALERA_CONFIG.exists()
    state |= {"problem": err.strip() if err.startswith(ACCESS_DENIED) else "", "bytes": directory_size(directory)}
    return state if joined else state | list_schemas(directory)


if __name__ == "__main__":
    print(json.dumps(report()))
