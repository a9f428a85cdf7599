"""Snapshots of a machine, to compare its state before `up` with its state after `down`.

A snapshot maps the name of each item to its state. The items are packages, files (with owner, mode and digest),
units, accounts, groups and nftables rules. To use this module by hand, on machines that
tests/e2e/support/machines.py created:

    python -m tests.e2e.support.snapshot take NAME-MACHINE > before.json
    python -m tests.e2e.support.snapshot compare before.json after.json
"""

import json
import sys
from collections.abc import Mapping
from pathlib import Path

from cluster_cli.providers.containers.engine import Engine

Snapshot = Mapping[str, str]

# The snapshot omits logs, caches, state of systemd and the package manager, and leftovers of sudo and Ansible.
PROGRAM = r"""
import hashlib, json, os, pwd, grp, stat, subprocess

PASSED = (
    "/proc", "/sys", "/dev", "/run", "/tmp", "/var/tmp", "/var/log", "/var/cache", "/var/lib/apt", "/var/lib/dpkg",
    "/var/lib/systemd", "/boot", "/usr/share/doc", "/usr/share/man", "/usr/share/locale", "/var/lib/private",
    "/etc/ld.so.cache", "/etc/.pwd.lock", "/var/lib/logrotate", "/var/backups", "/usr/lib/python3/dist-packages",
    "/etc/passwd", "/etc/group", "/etc/shadow", "/etc/gshadow", "/etc/subuid", "/etc/subgid",
    "/var/lib/ucf", "/home/admin/.sudo_as_admin_successful",
)  # accounts and groups are listed by themselves

def output(*words):
    try:
        return subprocess.run(words, capture_output=True, text=True).stdout
    except FileNotFoundError:
        return ""

def described(path):
    info = os.lstat(path)
    state = f"{info.st_uid}:{info.st_gid} {stat.S_IMODE(info.st_mode):04o} "
    if stat.S_ISLNK(info.st_mode):
        return state + "-> " + os.readlink(path)
    if stat.S_ISREG(info.st_mode):
        if path.startswith("/usr/") and not path.startswith("/usr/local/"):
            return state + str(info.st_size)  # packages bring these
        with open(path, "rb") as file:
            return state + hashlib.sha256(file.read()).hexdigest()[:16]
    return state + ("directory" if stat.S_ISDIR(info.st_mode) else "special")

def files():
    for folder, folders, names in os.walk("/"):
        folders[:] = [name for name in folders if os.path.join(folder, name) not in PASSED]
        for name in [*folders, *names]:
            path = os.path.join(folder, name)
            if path not in PASSED and not path.endswith(("-", ".pyc", "/__pycache__")):
                yield "file " + path, described(path)
    for name in output("sh", "-c", "find /usr/local /etc /srv -name '*.pyc'").split():
        yield "file " + name, "bytecode"

def look():
    for line in output("dpkg-query", "-W", "-f", "${Package} ${Version} ${db:Status-Status}\n").splitlines():
        name, _, version = line.partition(" ")
        yield "package " + name, version
    for line in output("systemctl", "list-unit-files", "--plain", "--no-legend").splitlines():
        yield "enabled " + line.split()[0], line.split()[1]
    for line in output("systemctl", "list-units", "--plain", "--no-legend", "--all", "--type=service,socket,timer",
                       "--state=active,failed").splitlines():
        unit, _, active, sub = line.split()[:4]
        if sub != "exited" and not unit.startswith(("user@", "user-runtime")) and "-daily" not in unit:
            yield "running " + unit, f"{active} {sub}"
    for each in pwd.getpwall():
        yield "account " + each.pw_name, f"{each.pw_uid} {each.pw_dir} {each.pw_shell}"
    for each in grp.getgrall():
        yield "group " + each.gr_name, f"{each.gr_gid} {','.join(sorted(each.gr_mem))}"
    for line in output("nft", "list", "ruleset").split("\ntable "):
        if line.strip():
            yield "rules " + line.split("{")[0].replace("table ", "").strip(), line
    yield "hostname", os.uname().nodename
    yield from files()

print(json.dumps(dict(look())))
"""


def take(engine: Engine, container: str) -> Snapshot:
    """Return a snapshot of a machine."""
    result = engine.exec(container, ["python3", "-I", "-c", PROGRAM], timeout=120)
    assert result.returncode == 0, result
    snapshot: dict[str, str] = json.loads(result.stdout)
    return snapshot


def differences(before: Snapshot, after: Snapshot) -> list[str]:
    """Return a line for each item that was added, removed or changed, in alphabetical order."""
    lines = [f"+ {name}: {after[name]}" for name in after.keys() - before.keys()]
    lines += [f"- {name}: {before[name]}" for name in before.keys() - after.keys()]
    changed = (name for name in before.keys() & after.keys() if before[name] != after[name])
    lines += [f"~ {name}: {before[name]} => {after[name]}" for name in changed]
    return sorted(lines, key=lambda line: line[2:])


def main(args: list[str]) -> int:
    """Take or compare snapshots by hand."""
    match args:
        case ["take", container]:
            print(json.dumps(take(Engine.detect("podman"), container), indent=0))
        case ["compare", before, after]:
            print("\n".join(differences(*(json.loads(Path(path).read_text()) for path in (before, after)))))
        case _:
            print(__doc__, file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
