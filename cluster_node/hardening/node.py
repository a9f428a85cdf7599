"""Compare a node with the settings of role hardening, and apply the kernel settings.

    python3 - look REQUEST     print as JSON the missing packages, the settings that can be changed on this node,
                               and the settings that differ from REQUEST
    python3 - apply REQUEST    correct the running kernel's settings, and print a line for each change
    python3 - list REQUEST     only print what `apply` would do

REQUEST is a JSON object. See inspect_node() for its keys.
"""

import glob
import grp
import json
import os
import pwd
import re
import subprocess
import sys
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from cluster_node import packages

SYSCTL_DIRS = ("/usr/lib/sysctl.d", "/run/sysctl.d", "/etc/sysctl.d")
SU_WHEEL = "auth       required   pam_wheel.so"
SWAP_SEPARATORS = str.maketrans("./", "/.")  # converts a sysctl name to its path below /proc/sys, and back
Settings = Mapping[str, Any]
POD_LINK = re.compile("veth[0-9a-f]{8}$")  # these come and go with pods


def main() -> None:
    """Execute the subcommand that the command line names."""
    verb, request = sys.argv[1], json.loads(sys.argv[2])
    if verb == "look":
        print(json.dumps(inspect_node(request)))
    else:
        apply(request["sysctl"], request["sysctl_file"], change=verb == "apply")


def inspect_node(request: Mapping[str, Any]) -> dict[str, Any]:
    """Return the facts about this node that the role's tasks need."""
    settings = writable_settings(request["sysctl"])
    apparmor = has_apparmor()
    wanted, installed = (
        request["packages"] + (request["apparmor_packages"] if apparmor else []),
        packages.installed(),
    )
    return {
        "missing": [name for name in wanted if name not in installed],
        "apparmor": apparmor,
        "sysctl": settings,
        "unavailable": [key for key in request["sysctl"] if key not in settings],
        "live": [path for path, _, _ in differing_settings(request["sysctl"], request["sysctl_file"])],
        "login_defs": merged_login_defs(read_text("/etc/login.defs"), request["login_defs"]),
        "su": merged_su(read_text("/etc/pam.d/su"), request["admin_group"]),
        "homes": home_entries(request["admin_user"], request["login_defs"]["HOME_MODE"]),
    }


def read_text(path: str) -> str:
    """Return the text of a file, or "" if the file is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except OSError:
        return ""


def command_output(*args: str) -> str:
    """Return the output of a program."""
    return subprocess.run(args, capture_output=True, text=True, errors="replace", check=False).stdout


def has_apparmor() -> bool:
    """Return whether the node can use AppArmor. A node that is a container cannot."""
    if os.path.exists("/run/systemd/container"):
        return False
    return read_text("/sys/module/apparmor/parameters/enabled").strip() == "Y"


# --- kernel settings -------------------------------------------------------------------------------


def sysctl_paths(key: str) -> list[str]:
    """Return a setting's files below /proc/sys. An asterisk in `key` matches all interfaces and `default`."""
    return sorted(glob.glob("/proc/sys/" + key.translate(SWAP_SEPARATORS)))


def sysctl_name(path: str) -> str:
    """Return the sysctl name of a file below /proc/sys."""
    return path[len("/proc/sys/") :].translate(SWAP_SEPARATORS)


def overridden_keys(own_file: str) -> set[str]:
    """Return the keys that are set in later files, which override this role's file (`own_file`).

    A file is later if its name sorts after the name of `own_file`, because systemd-sysctl reads in that order.
    ufw applies a file of its own whenever it starts or reloads.
    """
    later_files = [
        path
        for folder in SYSCTL_DIRS
        for path in glob.glob(f"{folder}/*.conf")
        if os.path.basename(path) > os.path.basename(own_file)
    ]
    if "\nENABLED=yes" in read_text("/etc/ufw/ufw.conf"):
        later_files.append("/etc/ufw/sysctl.conf")
    lines = [
        line
        for path in later_files
        for line in read_text(path).splitlines()
        if not line.lstrip().startswith(("#", ";"))
    ]
    return {line.partition("=")[0].strip(" \t-").replace("/", ".") for line in lines if "=" in line}


def adapt_rp_filter(settings: Settings) -> dict[str, Any]:
    """Return the settings, with rp_filter changed from strict to loose if several interfaces have an address."""
    lines = command_output("ip", "-o", "-4", "address", "show", "scope", "global").splitlines()
    is_multihomed = len({line.split()[1] for line in lines if not POD_LINK.match(line.split()[1])}) > 1
    return {
        key: 2 if is_multihomed and key.endswith(".rp_filter") and value == 1 else value
        for key, value in settings.items()
    }


def writable_settings(settings: Settings) -> dict[str, Any]:
    """Return the settings that exist and are writable. In a container, only network settings are writable."""
    return {key: value for key, value in adapt_rp_filter(settings).items() if can_write(sysctl_paths(key))}


def can_write(paths: Collection[str]) -> bool:
    """Return whether there is at least one path, and all paths are writable."""
    return bool(paths) and all(os.access(path, os.W_OK) for path in paths)


def differing_settings(settings: Settings, own_file: str) -> Iterator[tuple[str, str, Any]]:
    """Yield the path, the current value and the wanted value of each setting that differs."""
    skipped_keys = overridden_keys(own_file)
    for key, value in writable_settings(settings).items():
        for path in sysctl_paths(key):
            current = read_text(path).strip()
            if current != str(value) and sysctl_name(path) not in skipped_keys and key not in skipped_keys:
                yield path, current, value


def apply(settings: Settings, own_file: str, *, change: bool) -> None:
    """Print each setting that differs, and set it if `change` is true. Report values that the kernel refuses."""
    for path, current, value in differing_settings(settings, own_file):
        try:
            if change:
                with open(path, "w", encoding="ascii") as file:
                    file.write(f"{value}\n")
            print(f"{sysctl_name(path)}: {current} -> {value}")
        except OSError as error:
            print(f"{sysctl_name(path)} remains {current}: {error.strerror}", file=sys.stderr)


# --- files that the role manages only in part ------------------------------------------------------


def merged_login_defs(text: str, values: Mapping[str, str]) -> str:
    """Return the text of login.defs with these values. New keys are added at the end. A stricter umask is kept."""
    if "UMASK" in values and (current := re.search(r"^[ \t]*UMASK[ \t]+([0-7]+)", text, re.MULTILINE)):
        values = {**values, "UMASK": f"{int(current[1], 8) | int(values['UMASK'], 8):03o}"}
    for key, value in values.items():
        line = f"{key}\t{value}"
        text, count = re.subn(rf"^[ \t]*{key}[ \t].*$", line, text, flags=re.MULTILINE)
        text = text if count else text.rstrip("\n") + f"\n{line}\n"
    return text


def merged_su(text: str, admin_group: str) -> str:
    """Return the text of /etc/pam.d/su, changed so that only root and this group can use su."""
    rule = f"{SU_WHEEL} use_uid group={admin_group}"
    if rule in text:
        return text
    text, count = re.subn(rf"^#[ \t]*{re.escape(SU_WHEEL)}[ \t]*$", rule, text, count=1, flags=re.MULTILINE)
    if count:
        return text
    return re.sub(r"^(auth\s.*pam_rootok\.so.*)$", rf"\1\n{rule}", text, count=1, flags=re.MULTILINE)


def home_entries(user: str, mode: str) -> list[dict[str, str]]:
    """Return a managed_files entry that makes the administrator's home directory inaccessible to other users.

    Return no entry if the account does not exist. Root gets no entry either, because Debian protects /root.
    """
    try:
        entry = pwd.getpwnam(user)
    except KeyError:
        return []
    group = grp.getgrgid(entry.pw_gid).gr_name
    return [{"path": entry.pw_dir, "owner": user, "group": group, "mode": mode}] if entry.pw_uid else []
