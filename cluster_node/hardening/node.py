"""Compare a node with the settings of role hardening, and apply the kernel settings.

    python3 - look REQUEST     print as JSON what is missing, what can be set, and what differs
    python3 - apply REQUEST    set what differs in the running kernel, and print a line for each setting
    python3 - list REQUEST     only print what `apply` would do

REQUEST is a JSON object, see report() for its keys.
"""

import glob
import grp
import json
import os
import pwd
import re
import subprocess
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

FOLDERS = ("/usr/lib/sysctl.d", "/run/sysctl.d", "/etc/sysctl.d")
SU_WHEEL = "auth       required   pam_wheel.so"
SWAPPED = str.maketrans("./", "/.")  # converts a sysctl name to its path below /proc/sys, and back
Settings = Mapping[str, Any]


def main() -> None:
    """Execute the verb on the command line."""
    verb, request = sys.argv[1], json.loads(sys.argv[2])
    if verb == "look":
        print(json.dumps(report(request)))
    else:
        apply(request["sysctl"], request["sysctl_file"], change=verb == "apply")


def report(request: Mapping[str, Any]) -> dict[str, Any]:
    """Return what the tasks of the role need to know."""
    settings = settable(request["sysctl"])
    apparmor = has_apparmor()
    return {
        "missing": missing(request["packages"] + (request["apparmor_packages"] if apparmor else [])),
        "apparmor": apparmor,
        "sysctl": settings,
        "unavailable": [key for key in request["sysctl"] if key not in settings],
        "live": [path for path, _, _ in differing(request["sysctl"], request["sysctl_file"])],
        "login_defs": merged_login_defs(read("/etc/login.defs"), request["login_defs"]),
        "su": merged_su(read("/etc/pam.d/su")),
        "homes": homes(request["admin_user"]),
    }


def read(path: str) -> str:
    """Return the text of a file; empty if it is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except OSError:
        return ""


def output(*words: str) -> str:
    """Return the output of a program."""
    return subprocess.run(words, capture_output=True, text=True, errors="replace", check=False).stdout


def missing(packages: Sequence[str]) -> list[str]:
    """Return the packages that are not installed."""
    listing = output("dpkg-query", "-W", "-f", "${Package} ${db:Status-Status}\n", *packages).splitlines()
    return [name for name in packages if f"{name} installed" not in listing]


def has_apparmor() -> bool:
    """Return whether the node can use AppArmor. In a container, only the host can."""
    if os.path.exists("/run/systemd/container"):
        return False
    return read("/sys/module/apparmor/parameters/enabled").strip() == "Y"


# --- kernel settings -------------------------------------------------------------------------------


def paths_of(key: str) -> list[str]:
    """Return the files of a setting. An asterisk stands for all network interfaces, and for `default`."""
    return sorted(glob.glob("/proc/sys/" + key.translate(SWAPPED)))


def name_of(path: str) -> str:
    """Return the sysctl name of a file below /proc/sys."""
    return path[len("/proc/sys/") :].translate(SWAPPED)


def overridden(own_file: str) -> set[str]:
    """Return the settings in files that systemd-sysctl reads after the file of this role."""
    later = [
        path
        for folder in FOLDERS
        for path in glob.glob(f"{folder}/*.conf")
        if os.path.basename(path) > os.path.basename(own_file)
    ]
    lines = [
        line for path in later for line in read(path).splitlines() if not line.lstrip().startswith(("#", ";"))
    ]
    return {line.partition("=")[0].strip(" \t-").replace("/", ".") for line in lines if "=" in line}


def adapted(settings: Settings) -> dict[str, Any]:
    """Return the settings, with rp_filter changed from strict to loose if several interfaces have addresses."""
    lines = output("ip", "-o", "-4", "address", "show", "scope", "global").splitlines()
    several = len({line.split()[1] for line in lines}) > 1
    return {
        key: 2 if several and key.endswith(".rp_filter") and value == 1 else value
        for key, value in settings.items()
    }


def settable(settings: Settings) -> dict[str, Any]:
    """Return the settings that exist and are writable. In a container, those are only the network settings."""
    return {key: value for key, value in adapted(settings).items() if can_write(paths_of(key))}


def can_write(paths: Collection[str]) -> bool:
    """Return whether there is at least one path, and all paths are writable."""
    return bool(paths) and all(os.access(path, os.W_OK) for path in paths)


def differing(settings: Settings, own_file: str) -> Iterator[tuple[str, str, Any]]:
    """Yield the path, the current value and the wanted value of each setting that differs."""
    others = overridden(own_file)
    for key, value in settable(settings).items():
        for path in paths_of(key):
            current = read(path).strip()
            if current != str(value) and name_of(path) not in others and key not in others:
                yield path, current, value


def apply(settings: Settings, own_file: str, *, change: bool) -> None:
    """Print each setting that differs, and set it if `change` is true. Report those that the kernel refuses."""
    for path, current, value in differing(settings, own_file):
        try:
            if change:
                with open(path, "w", encoding="ascii") as file:
                    file.write(f"{value}\n")
            print(f"{name_of(path)}: {current} -> {value}")
        except OSError as error:
            print(f"{name_of(path)} remains {current}: {error.strerror}", file=sys.stderr)


# --- files of which the role manages a part --------------------------------------------------------


def merged_login_defs(text: str, wanted: Mapping[str, str]) -> str:
    """Return the text of login.defs with these values. New keys are added at the end."""
    for key, value in wanted.items():
        line = f"{key}\t{value}"
        text, count = re.subn(rf"^[ \t]*{key}[ \t].*$", line, text, flags=re.MULTILINE)
        text = text if count else text.rstrip("\n") + f"\n{line}\n"
    return text


def merged_su(text: str) -> str:
    """Return the text of /etc/pam.d/su, changed so that only root and the group sudo can use su."""
    rule = f"{SU_WHEEL} use_uid group=sudo"
    if rule in text:
        return text
    text, count = re.subn(rf"^#[ \t]*{re.escape(SU_WHEEL)}[ \t]*$", rule, text, count=1, flags=re.MULTILINE)
    if count:
        return text
    return re.sub(r"^(auth\s.*pam_rootok\.so.*)$", rf"\1\n{rule}", text, count=1, flags=re.MULTILINE)


def homes(user: str) -> list[dict[str, str]]:
    """Return a managed_files entry for the administrator's home directory. Debian already protects root's."""
    try:
        entry = pwd.getpwnam(user)
    except KeyError:
        return []
    group = grp.getgrgid(entry.pw_gid).gr_name
    return [{"path": entry.pw_dir, "owner": user, "group": group, "mode": "0750"}] if entry.pw_uid else []
