"""Compare a node with the settings of the role base, and apply the settings that affect the running system.

    python3 - look REQUEST     print as JSON the differences, and the problems that prevent provisioning
    python3 - apply REQUEST    apply the settings that differ on the running system, and print a line for each
    python3 - list REQUEST     only print what `apply` would do

REQUEST is a JSON object. See inspect_node() for its keys.
"""

import glob
import grp
import json
import os
import pwd
import re
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from cluster_node import packages
from cluster_node.base import labels
from cluster_node.preparation import cloud_init

BUILT_IN_LOCALES = ("C", "C.utf8", "POSIX")
UTC_ZONES = ("UTC", "Etc/UTC", "Universal", "Zulu")
ZONEINFO_DIR = "/usr/share/zoneinfo"
MB = 1024 * 1024
MIN_INODES = 5000
UNIT_FILES = "/etc/systemd/system"
OTHER_KINDS = (".target", ".timer")  # a unit's name without such an ending is that of a service
MANAGED_FILES_RECORD = "/var/lib/cluster/files.json"  # all files that `cluster` has written
# Units that are stopped if a node no longer needs them. Units that receive client traffic come first. A service
# definition in cluster_cli can name more units in its `stop_if_removed`. Database servers are not listed, because
# the Ansible role `spare` stops them.
REMOVABLE_UNITS = (
    "keepalived", "haproxy", "nginx", "apache2", "httpd", "garb", "garbd", "cluster-standby@", "mariadb@",
    "cluster-backup.target", "cluster-backup-source", "cluster-backup-files",
    "prometheus", "prometheus-alertmanager", "prometheus-blackbox-exporter", "grafana-server",
    "prometheus-mysqld-exporter", "prometheus-node-exporter", "cluster-metrics",
    "cluster-log-shipper", "cluster-log-receiver", "cluster-log-sender",
)  # fmt: skip

Change = tuple[str, Callable[[], None]]  # a description, and the function that makes the change


def main() -> None:
    """Run the verb that is given on the command line."""
    verb, request = sys.argv[1], json.loads(sys.argv[2])
    if verb == "look":
        print(json.dumps(inspect_node(request)))
        return
    for description, change in live_changes(request):
        if verb == "apply":
            change()
        print(description)


def inspect_node(request: Mapping[str, Any]) -> dict[str, Any]:
    """Return what the tasks of the role need to know."""
    try:
        installed, unfinished, problems = packages.installed(), packages.is_interrupted(), []
    except packages.PackageError as error:
        installed, unfinished, problems = {}, False, [f"{error}."]
    missing = [name for name in request["packages"] if name not in installed]
    needed_mb = request["install_mb"] if missing else request["spare_mb"]
    admin = account_state(request["admin_user"], request["admin_group"])
    return {
        "problems": [
            *problems,
            *disk_problems(needed_mb),
            *clock_problems(request["now"], request["clock_tolerance"]),
        ],
        "missing": missing,
        "repositories": packages.added_repositories(),
        "bundle": os.path.isdir("/var/lib/cluster-bundle"),
        "unfinished": unfinished,
        "hostname": choose_hostname(socket.gethostname(), request["hostname"], request["hosts"]),
        "hosts": merged_hosts(read_text("/etc/hosts"), request["hosts"], request["hostname"], request["domain"]),
        "hosts_template": hosts_template(request),
        "admin": admin,
        "authorized_keys": merged_keys(read_text(f"{admin['home']}/.ssh/authorized_keys"), request["admin_keys"]),
        "locale_path": os.path.realpath(request["locale_file"]),
        "leftovers": unneeded_units(request["units"], request["removable_units"]),
        "application_files": [
            {"path": path, "state": "absent", "secret": True}
            for path in ([] if request.get("has_applications") else glob.glob("/etc/cluster/applications/*/*"))
        ],
        "live": [description for description, _ in live_changes(request)],
    }


def read_text(path: str) -> str:
    """Return the text of a file, or "" if the file is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError):
        return ""


def run(*args: str) -> tuple[int, str, str]:
    """Run a program. Return its exit code, stdout and stderr."""
    env = {**os.environ, "LC_ALL": "C"}
    result = subprocess.run(args, capture_output=True, text=True, errors="replace", env=env, check=False)
    return result.returncode, result.stdout, result.stderr.strip()


# --- messages about problems that prevent a run ----------------------------------------------------


def disk_problems(needed_mb: int) -> Iterator[str]:
    """Yield a message for each file system that is read-only, or is short of space or inodes."""
    seen = set()
    for path in ("/", "/var", *packages.FOLDERS, "/tmp"):
        if os.path.isdir(path) and os.stat(path).st_dev not in seen:
            seen.add(os.stat(path).st_dev)
            yield from disk_problem(path, min(needed_mb, 64) if path == "/tmp" else needed_mb)


def disk_problem(path: str, needed_mb: int) -> Iterator[str]:
    """Yield a message if the file system that holds `path` has a problem."""
    disk = os.statvfs(path)
    free = disk.f_bavail * disk.f_frsize // MB
    if disk.f_flag & os.ST_RDONLY:
        yield (
            f"{path} is mounted read-only, so nothing can be installed or configured. "
            "Find the cause with `dmesg`, then run: mount -o remount,rw " + path
        )
    elif free < needed_mb:
        yield (
            f"The disk is nearly full: {path} has {free} MB of free space, and {needed_mb} MB are needed. "
            "A full disk would leave incomplete packages and files. Remove files "
            f"(`{packages.CLEAN_COMMAND}`, `journalctl --vacuum-size=100M`) or enlarge the disk."
        )
    elif disk.f_files and disk.f_favail < MIN_INODES:
        yield (
            f"The disk is nearly full: {path} has only {disk.f_favail} free inodes (see `df -i`). "
            "Remove files that are not needed. Old session files and mail queues are common causes."
        )


def clock_problems(controller_now: float, tolerance: int) -> Iterator[str]:
    """Yield a message if the clock is so wrong that certificates would be invalid."""
    ahead = int(time.time() - controller_now)
    if abs(ahead) > tolerance:
        hours, minutes = abs(ahead) // 3600, abs(ahead) % 3600 // 60
        yield (
            f"The clock is {hours} h {minutes} min {'ahead of' if ahead > 0 else 'behind'} the control machine's "
            "clock, so certificates would be rejected. Find out which clock is wrong, and correct it. "
            f"To set this node to the control machine's time, run: date -s @{int(controller_now)}"
        )


# --- files that the role manages only in part ------------------------------------------------------


def merged_hosts(text: str, hosts: Sequence[Mapping[str, Any]], own_name: str, cluster: str) -> str:
    """Return the text of /etc/hosts with a block for the cluster. Node names are removed from all other lines.

    A node's name must not resolve to a second address, such as Debian's 127.0.1.1. Otherwise a service that
    listens on the node's name would be unreachable.
    """
    begin, end = f"# BEGIN cluster {cluster}", f"# END cluster {cluster}"
    # Remove the existing block, whichever cluster it names. A node belongs to only one cluster, so a block with
    # another name dates from before the cluster was renamed.
    text = re.sub(r"^# BEGIN cluster (\S+)\n.*?^# END cluster \1\n", "", text, flags=re.DOTALL | re.MULTILINE)
    names = {name for host in hosts for name in host["names"]} | {own_name}
    lines = [kept for line in text.splitlines() if (kept := without_names(line, names)) is not None]
    if not any(re.match(r"127\.0\.0\.1\s", line) for line in lines):
        lines.insert(1 if text.startswith("## template:") else 0, "127.0.0.1\tlocalhost")
    block = [f"{host['address']}\t{' '.join(host['names'])}" for host in hosts]
    return "\n".join([*lines, begin, *block, end]) + "\n"


def hosts_template(request: Mapping[str, Any]) -> str:
    """Return cloud-init's template of /etc/hosts with the cluster's names, or "" if cloud-init does not use it."""
    text, own_name = read_text(request["hosts_template"]), request["hostname"]
    if not cloud_init.is_in_use(text):
        return ""
    own_names = next((host["names"] for host in request["hosts"] if own_name in host["names"]), [own_name])
    return merged_hosts(
        cloud_init.without_own_names(text, own_names), request["hosts"], own_name, request["domain"]
    )


def without_names(line: str, names: Collection[str]) -> str | None:
    """Remove these names from a line of a hosts file, ignoring case. Return None if no name is left."""
    fields = line.partition("#")[0].split()
    remaining = [name for name in fields[1:] if name.lower() not in names]
    if len(remaining) == len(fields[1:]) or not re.match(r"[0-9a-fA-F]*[.:]", fields[0]):  # or is no address
        return line
    return "\t".join([fields[0], " ".join(remaining)]) if remaining else None


def merged_keys(text: str, keys: Sequence[str]) -> str:
    """Return the text of authorized_keys with the given keys added.

    Existing keys are kept, with one exception: a new key with the comment "operator of CLUSTER" replaces the old
    keys that have the same comment.
    """
    new_keys = {key.split()[1] for key in keys}
    comments = {" ".join(key.split()[2:]) for key in keys}
    replaced_comments = {comment for comment in comments if comment.startswith("operator of ")}
    lines = [line for line in text.splitlines() if not is_replaced(line, new_keys, replaced_comments)]
    present = {word for line in lines if not line.startswith("#") for word in line.split()}
    missing = [key.strip() for key in keys if key.split()[1] not in present]
    return "".join(line + "\n" for line in [*lines, *missing])


def is_replaced(line: str, new_keys: Collection[str], comments: Collection[str]) -> bool:
    """Return whether a line of authorized_keys has one of the comments, and a key that is not in `new_keys`."""
    fields = line.split()
    return len(fields) > 2 and fields[1] not in new_keys and " ".join(fields[2:]) in comments


def account_state(name: str, admin_group: str) -> dict[str, Any]:
    """Return the state of the administrator's account."""
    try:
        entry = pwd.getpwnam(name)
    except KeyError:
        return {"exists": False, "sudo": False, "home": f"/home/{name}", "group": name, "ssh_ready": False}
    groups = {group.gr_name for group in grp.getgrall() if name in group.gr_mem}
    folder = f"{entry.pw_dir}/.ssh"
    return {
        "exists": True,
        "sudo": admin_group in groups or entry.pw_uid == 0,
        "home": entry.pw_dir,
        "group": grp.getgrgid(entry.pw_gid).gr_name,
        "ssh_ready": os.path.isdir(folder) and os.stat(folder).st_uid == entry.pw_uid,
    }


# --- settings of the running system ----------------------------------------------------------------


def live_changes(request: Mapping[str, Any]) -> Iterator[Change]:
    """Yield a change for each setting of the running system that differs from the request."""
    yield from hostname_changes(choose_hostname(socket.gethostname(), request["hostname"], request["hosts"]))
    yield from sysctl_changes(request["sysctl"])
    yield from timezone_changes(request["timezone"]) if request["timezone"] else ()
    yield from locale_changes(request["locale"]) if request["locale"] else ()


def choose_hostname(current: str, configured: str, hosts: Sequence[Mapping[str, Any]]) -> str:
    """Return the current hostname if it is one of the node's names (ignoring case), otherwise `configured`."""
    names: Sequence[str] = next((host["names"] for host in hosts if configured in host["names"]), ())
    return current if current.lower() in names else configured


def hostname_changes(name: str) -> Iterator[Change]:
    """Yield a change if the hostname differs."""
    if socket.gethostname() != name:
        yield f"hostname: {socket.gethostname()} -> {name}", lambda: socket.sethostname(name)


def sysctl_path(key: str) -> str:
    """Return a kernel setting's file. Dots are separators unless the first separator is a slash (sysctl(8))."""
    first = next((char for char in key if char in "./"), ".")
    return "/proc/sys/" + (key if first == "/" else key.translate(str.maketrans("./", "/.")))


def sysctl_changes(settings: Mapping[str, Any]) -> Iterator[Change]:
    """Yield the kernel settings that differ."""
    for key, value in settings.items():
        live = read_text(sysctl_path(key)).split()
        if live != str(value).split():
            yield f"{key}: {' '.join(live) or 'unset'} -> {value}", partial(set_sysctl, key, value)


def set_sysctl(key: str, value: object) -> None:
    """Set a kernel setting."""
    try:
        with open(sysctl_path(key), "w", encoding="ascii") as file:
            file.write(f"{value}\n")
    except FileNotFoundError:
        sys.exit(f"This kernel has no setting {key}. Check its name, and whether its module is loaded.")
    except OSError as error:
        sys.exit(
            f"{key} cannot be set to {value}: {error.strerror}. Many settings cannot be changed inside a "
            "container. In that case, change the setting on the host, or with the container engine (--sysctl)."
        )


def timezone_changes(zone: str) -> Iterator[Change]:
    """Yield a change if the timezone differs."""
    current = os.path.realpath("/etc/localtime")
    if not os.path.exists("/etc/localtime") and zone in UTC_ZONES:
        return  # without the file, the timezone is UTC
    if current != os.path.realpath(f"{ZONEINFO_DIR}/{zone}"):
        shown = os.path.relpath(current, ZONEINFO_DIR) if os.path.exists(current) else "UTC"
        yield f"timezone: {shown} -> {zone}", lambda: set_timezone(zone)


def set_timezone(zone: str) -> None:
    """Set the timezone."""
    path = f"{ZONEINFO_DIR}/{zone}"
    if not os.path.exists(path) and zone in UTC_ZONES:
        os.unlink("/etc/localtime")
        return
    if not os.path.exists(path):
        sys.exit(f"There is no timezone {zone}. See {ZONEINFO_DIR} for the valid names.")
    os.symlink(path, "/etc/localtime.cluster")
    os.rename("/etc/localtime.cluster", "/etc/localtime")
    labels.restore(["/etc/localtime"])


def locale_changes(name: str) -> Iterator[Change]:
    """Yield a change if the locale does not exist."""
    normalized = name.replace("UTF-8", "utf8")
    if normalized not in BUILT_IN_LOCALES and normalized not in run("locale", "-a")[1].split():
        yield f"locale: {name} must be generated", lambda: generate_locale(name)


def generate_locale(name: str) -> None:
    """Generate a locale."""
    supported = read_text("/usr/share/i18n/SUPPORTED").splitlines()
    line = next((row for row in supported if row.split()[:1] == [name]), None)
    if not supported:  # the system installs finished locales, and generates none
        sys.exit(f"There is no locale {name}. See `locale -a` for the valid names.")
    if line is None:
        sys.exit(f"There is no locale {name}. See /usr/share/i18n/SUPPORTED for the valid names.")
    locale_gen = read_text("/etc/locale.gen")
    if line not in locale_gen.splitlines():
        with open("/etc/locale.gen", "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(locale_gen.rstrip("\n") + f"\n{line}\n")
    code, out, message = run("locale-gen")
    if code != 0:
        sys.exit(f"The locale {name} could not be generated: {message or out}")


# --- services that the node no longer needs --------------------------------------------------------


def unneeded_units(needed: Collection[str], extra_units: Sequence[str] = ()) -> list[str]:
    """Return the units that `cluster` has set up, but that the node no longer needs.

    Args:
        needed: The units that the node needs. If this is empty, no unit is returned.
        extra_units: Units to consider in addition to those in REMOVABLE_UNITS.
    """
    managed_paths = json.loads(read_text(MANAGED_FILES_RECORD) or "{}") if needed else {}
    candidates = [
        unit
        for unit in (*REMOVABLE_UNITS, *extra_units)
        if any(path.startswith(f"{UNIT_FILES}/{unit}") for path in managed_paths)
    ]
    names = [name for unit in candidates for name in unit_instances(unit)]
    return [name for name in names if name not in needed and is_managed(name, managed_paths) and is_used(name)]


def unit_instances(unit: str) -> list[str]:
    """Return the instances of a template unit. For any other unit, return a list with just its name."""
    if not unit.endswith("@"):
        return [unit]
    _, out, _ = run("systemctl", "list-units", "--all", "--plain", "--no-legend", f"{unit}*.service")
    return [line.split()[0].removesuffix(".service") for line in out.splitlines()]


def is_managed(unit: str, managed_paths: Iterable[str]) -> bool:
    """Return whether `cluster` has written a unit file or a drop-in for the unit or for its template."""
    names = {unit, f"{unit.partition('@')[0]}@"} if "@" in unit else {unit}
    prefixes = tuple(f"{UNIT_FILES}/{name}{'' if name.endswith(OTHER_KINDS) else '.service'}" for name in names)
    return any(path.startswith(prefixes) for path in managed_paths)


def is_used(unit: str) -> bool:
    """Return whether a unit runs, or starts at boot."""
    exit_code, _, _ = run("systemctl", "-q", "is-active", unit)
    _, enabled, _ = run("systemctl", "is-enabled", unit)
    return exit_code == 0 or enabled.strip() in ("enabled", "enabled-runtime")
