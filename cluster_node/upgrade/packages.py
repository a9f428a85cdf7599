"""List and install updates of Debian packages. The argument is a JSON request, and the output is a JSON answer.

    {"step": "list"}                                     the available updates
    {"step": "wait"}                                     only wait for an installation that is running
    {"step": "install", "versions": {"nginx": "1.2"}}    install these versions, even if they are older
    {"step": "release", "old": "bookworm", "new": "trixie"}    upgrade the whole system to a new Debian release

The installation runs in a separate systemd unit, so that it continues if the connection is lost. The next request
waits until the previous request and its installation have ended. Changed configuration files are kept, and apt
asks no questions.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from contextlib import suppress
from fcntl import LOCK_EX, flock
from functools import partial
from glob import glob
from typing import Any

UNIT = "cluster-upgrade.service"
RUNNING = f"/run/systemd/transient/{UNIT}"  # exists while the unit runs; systemctl can fail during an upgrade
LOG = "/var/log/cluster-upgrade.log"
# needrestart is suspended, as it would restart unrelated services mid-upgrade. Packages restart their own.
ENVIRONMENT = ("DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_MODE=l", "NEEDRESTART_SUSPEND=1", "LC_ALL=C.UTF-8")
APT = (
    *("apt-get", "--yes", "--quiet", "-o", "DPkg::Lock::Timeout=600"),
    *("-o", "Dpkg::Options::=--force-confdef", "-o", "Dpkg::Options::=--force-confold"),
)
# Matches a line of apt-get --simulate, for example: Inst nginx [1.0] (1.1 Debian-Security:12/stable-security
# [amd64])
UPDATE = re.compile(r"^Inst (\S+) \[([^\]]+)\] \((\S+) (.*) \[\S+\]\)", re.MULTILINE)
REMOVAL = re.compile(r"^Remv (\S+)", re.MULTILINE)
# The old systemd-logind refuses the new PAM module, so user@.service would fail at each login. Sessions continue.
RESTART_LOGINS = "systemctl try-restart systemd-logind.service; systemctl reset-failed 'user@*'"
REBOOT = "/run/reboot-required"
UNFINISHED = "/var/lib/cluster/release-upgrade"  # names the new release until all its packages are installed
# This file saves the package sources of the old release as JSON. It is deleted just before the first new package
# is installed.
SOURCES_BEFORE = "/var/lib/cluster/release-upgrade-sources"
LOCK = "/run/cluster-upgrade.lock"  # held during a request
FREE_GB = 5  # a new release downloads and unpacks most packages of the system


class UpgradeError(Exception):
    """apt or dpkg failed."""


def main() -> int:
    """Carry out the request. Errors are on standard error, with exit code 1."""
    request = json.loads(sys.argv[1])
    with open(LOCK, "a", encoding="utf-8") as lock:
        flock(lock, LOCK_EX)
        return carry_out(request)


def carry_out(request: dict[str, Any]) -> int:
    """Carry out a request while no other one runs. Return the exit code."""
    try:
        wait_for_interrupted()
        if request["step"] == "install":
            install(request["versions"])
        if request["step"] == "release":
            upgrade_release(request["old"], request["new"])
        print(json.dumps(updates() if request["step"] == "list" else {"reboot": os.path.exists(REBOOT)}))
    except UpgradeError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


def updates() -> dict[str, object]:
    """Return the updates of all installed packages, after reading the package lists of the mirrors."""
    run(["apt-get", "--quiet=2", "-o", "DPkg::Lock::Timeout=60", "update"])
    held = run(["apt-mark", "showhold"]).split()
    # With --ignore-hold, the output also has the new versions of held packages.
    found = parsed(run(["apt-get", "--simulate", "--with-new-pkgs", "--ignore-hold", "upgrade"]), held)
    known = versions_on_mirrors([str(row["name"]) for row in found])
    rows = [{**row, "returnable": (row["name"], row["old"]) in known} for row in found]
    return {"updates": rows, "release": release(), "upgrading": read(UNFINISHED)}


def versions_on_mirrors(names: list[str]) -> set[tuple[str, ...]]:
    """Return the versions that can be downloaded, as (package, version). Some mirrors have only the latest."""
    rows = run(["apt-cache", "madison", *names]).splitlines() if names else []
    return {tuple(word.strip() for word in row.split("|")[:2]) for row in rows}


def release() -> str:
    """Return the name of the installed Debian release."""
    found = re.search(r"^VERSION_CODENAME=(\w+)", read("/etc/os-release"), re.MULTILINE)
    return found[1] if found else ""


def parsed(simulation: str, held: list[str]) -> list[dict[str, object]]:
    """Return the updates in the output of a simulation."""
    return [
        {"name": name, "old": old, "new": new, "security": "-security" in archives.lower(), "held": name in held}
        for name, old, new, archives in UPDATE.findall(simulation)
    ]


def install(versions: dict[str, str]) -> None:
    """Install these versions."""
    wanted = [f"{name}={version}" for name, version in sorted(versions.items())]
    complete_interrupted()
    in_unit([*APT, "--allow-downgrades", "--no-install-recommends", "install", *wanted])


def upgrade_release(old: str, new: str) -> None:
    """Upgrade to a new Debian release, in the two steps that its release notes recommend.

    The package sources are restored if the mirrors do not have the new release, or if the upgrade would remove
    packages that the user installed.
    """
    refuse_full_disk()
    complete_interrupted()
    before = sources_before(old)
    write(UNFINISHED, new)
    for path in sources():
        if re.search(rf"\b{old}\b", text := read(path)):
            write(path, re.sub(rf"\b{old}\b", new, text))
    try:
        run(["apt-get", "--quiet=2", "-o", "DPkg::Lock::Timeout=60", "--error-on=any", "update"])
        refuse_removals()
    except UpgradeError:
        if before is not None:
            for path, text in before.items():
                write(path, text)
            os.unlink(UNFINISHED)
        raise
    with suppress(FileNotFoundError):
        os.unlink(SOURCES_BEFORE)
    apt = " ".join(APT)
    in_unit(["sh", "-ec", f"{apt} upgrade --without-new-pkgs; {apt} full-upgrade; {RESTART_LOGINS}"])
    os.unlink(UNFINISHED)
    if release() != new:
        raise UpgradeError(
            f"it still runs {release()}; change its package sources to {new} by hand, then try again"
        )


def sources_before(old: str) -> dict[str, str] | None:
    """Return the package sources to restore if the new release is refused; None if its installation has begun.

    The sources are saved to a file before the first change, so that a rerun after an interruption still has them.
    """
    if not read(UNFINISHED):
        found = {path: text for path in sources() if re.search(rf"\b{old}\b", text := read(path))}
        os.makedirs(os.path.dirname(SOURCES_BEFORE), exist_ok=True)
        write(SOURCES_BEFORE, json.dumps(found))
    stored = read(SOURCES_BEFORE)
    return dict(json.loads(stored)) if stored else None


def refuse_full_disk() -> None:
    """Raise UpgradeError if the packages of a new release could fill the disk."""
    free = shutil.disk_usage("/").free / 1e9
    if free < FREE_GB:
        raise UpgradeError(f"only {free:.1f} GB are free on /, and a new release needs {FREE_GB} GB")


def refuse_removals() -> None:
    """Raise UpgradeError if the new release would remove packages that were installed on purpose.

    Libraries are ignored, because a new release replaces them with packages of other names.
    """
    removed = REMOVAL.findall(run(["apt-get", "--simulate", "full-upgrade"]))
    chosen = set(run(["apt-mark", "showmanual"]).split())
    if lost := [name for name in removed if name in chosen and not name.startswith("lib")]:
        hint = "remove them yourself, or allow it with: apt-mark auto"
        raise UpgradeError(f"the new release would remove {', '.join(lost)}; {hint} {' '.join(lost)}")


def sources() -> list[str]:
    """Return the files with package sources."""
    return [
        "/etc/apt/sources.list",
        *glob("/etc/apt/sources.list.d/*.list"),
        *glob("/etc/apt/sources.list.d/*.sources"),
    ]


def read(path: str) -> str:
    """Return the text of a file; empty if it is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def write(path: str, text: str) -> None:
    """Write a file and flush it to disk. A new file is readable only by root, as sources can have passwords."""
    with open(path, "w", encoding="utf-8", errors="surrogateescape", opener=partial(os.open, mode=0o600)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())


def complete_interrupted() -> None:
    """Complete an interrupted installation. Ignore a failure, as installing the requested version can fix it."""
    with suppress(UpgradeError):
        in_unit(["dpkg", "--configure", "-a", "--force-confdef", "--force-confold"])


def in_unit(command: list[str]) -> None:
    """Run a command in a unit, and wait for its end. Raise UpgradeError with the end of its output if it fails."""
    output = (f"--property=StandardOutput=truncate:{LOG}", f"--property=StandardError=append:{LOG}")
    words = ["systemd-run", f"--unit={UNIT}", "--quiet", "--wait", "--collect", *output]
    done = subprocess.run(
        [*words, *(f"--setenv={pair}" for pair in ENVIRONMENT), *command],
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        lines = (done.stderr + read(LOG)).strip().splitlines()[-12:]
        raise UpgradeError("\n".join([f"{command[0]} failed; the whole output is in {LOG}", *lines]))


def wait_for_interrupted() -> None:
    """Wait for an installation whose caller was interrupted."""
    while os.path.exists(RUNNING):
        time.sleep(1)


def run(command: list[str]) -> str:
    """Return the output of a command. Raise UpgradeError if it fails."""
    environment = {**os.environ, "LC_ALL": "C.UTF-8"}
    done = subprocess.run(command, capture_output=True, text=True, env=environment, check=False)
    if done.returncode:
        raise UpgradeError(f"{command[0]} failed: {done.stderr.strip() or done.stdout.strip()[-600:]}")
    return done.stdout
