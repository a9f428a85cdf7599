"""List and install updates of packages. The argument is a JSON request, and the output is a JSON reply.

    {"step": "list"}                                     list the available updates
    {"step": "wait"}                                     only wait for an installation that is running
    {"step": "install", "versions": {"nginx": "1.2"}}    install these versions, even if they are older
    {"step": "release", "old": "bookworm", "new": "trixie"}    upgrade the whole system to a new Debian release

The installation runs in a separate systemd unit, so that it continues if the connection is lost. The next request
waits until the previous request and its installation have ended. Configuration files with local changes are not
overwritten, and no questions are asked.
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

from cluster_node import packages
from cluster_node.packages import PackageError

UNIT = "cluster-upgrade.service"
# This file is checked instead of calling systemctl, because systemctl can fail during an upgrade.
RUNNING_MARKER = f"/run/systemd/transient/{UNIT}"  # exists while the unit runs
LOG = "/var/log/cluster-upgrade.log"
# After a release upgrade, systemd-logind is restarted. The old logind refuses the new PAM module, so without the
# restart, user@.service would fail at each login. Open sessions survive the restart.
RESTART_LOGINS = "systemctl try-restart systemd-logind.service; systemctl reset-failed 'user@*'"
REBOOT_MARKER = "/run/reboot-required"
UNFINISHED_MARKER = "/var/lib/cluster/release-upgrade"  # names the new release until the upgrade is complete
# This file has the package sources of the old release as JSON. It is deleted just before the first new package
# is installed.
SAVED_SOURCES = "/var/lib/cluster/release-upgrade-sources"
LOCK = "/run/cluster-upgrade.lock"  # held during a request
# A new release downloads and unpacks most packages of the system. The needs of one file system add up.
NEEDED_GB = {"/": 0.5, "/usr": 2.0, **packages.FOLDERS}
# Debian 13's release notes (5.1.5) ask for a /boot of 768 MB, with 300 MB free. The file system uses a part of it.
BOOT, BOOT_SIZE_MB, BOOT_FREE_MB, USABLE_SHARE = "/boot", 768, 300, 0.9


def main() -> int:
    """Handle the request. On failure, print the error to standard error, and return exit code 1."""
    request = json.loads(sys.argv[1])
    with open(LOCK, "a", encoding="utf-8") as lock:
        flock(lock, LOCK_EX)
        return handle_request(request)


def handle_request(request: dict[str, Any]) -> int:
    """Handle a request, and return the exit code. The caller holds the lock, so no other request is running."""
    try:
        wait_for_interrupted()
        if request["step"] == "install":
            complete_interrupted()
            run_in_unit(packages.install_versions_command(request["versions"]))
        if request["step"] == "release":
            upgrade_release(request["old"], request["new"])
        print(json.dumps(list_updates() if request["step"] == "list" else {"reboot": reboot_reasons()}))
    except PackageError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


def reboot_reasons() -> list[str]:
    """Return why the node needs a reboot. The marker is not enough, because few packages of Debian write it."""
    booted_at = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    reasons = []
    if any(os.lstat(path).st_ctime > booted_at for path in glob(f"{BOOT}/vmlinu[xz]-*")):
        reasons.append("a new kernel is installed")
    if os.path.exists(REBOOT_MARKER):
        names = ", ".join(dict.fromkeys(read_text(f"{REBOOT_MARKER}.pkgs").split()))
        reasons.append(f"requested by {names or 'a package'}")
    return reasons


def list_updates() -> dict[str, object]:
    """Return the available updates of all installed packages, and what matters for a release upgrade."""
    system = {"release": installed_release(), "upgrading": read_text(UNFINISHED_MARKER)}
    return {"updates": packages.available_updates(), **system, "no_room": space_problems()}


def installed_release() -> str:
    """Return the name of the installed Debian release."""
    match = re.search(r"^VERSION_CODENAME=(\w+)", read_text("/etc/os-release"), re.MULTILINE)
    return match[1] if match else ""


def upgrade_release(old: str, new: str) -> None:
    """Upgrade to a new release.

    The package sources are restored if the mirrors do not have the new release, or if the upgrade would remove
    packages that the user installed.
    """
    check_disk_space()
    complete_interrupted()
    old_sources = original_sources(old)
    write_text(UNFINISHED_MARKER, new)
    for path in packages.source_files():
        if re.search(rf"\b{old}\b", text := read_text(path)):
            write_text(path, re.sub(rf"\b{old}\b", new, text))
    try:
        packages.check_release_upgrade()
    except PackageError:
        if old_sources is not None:
            for path, text in old_sources.items():
                write_text(path, text)
            os.unlink(UNFINISHED_MARKER)
        raise
    with suppress(FileNotFoundError):
        os.unlink(SAVED_SOURCES)
    run_in_unit(["sh", "-ec", f"{packages.release_upgrade_script()}; {RESTART_LOGINS}"])
    os.unlink(UNFINISHED_MARKER)
    if installed_release() != new:
        raise PackageError(
            f"the node still runs {installed_release()}; "
            f"change its package sources to {new} by hand, then try again"
        )


def original_sources(old: str) -> dict[str, str] | None:
    """Return the old package sources, which are restored if the upgrade is refused.

    Return None if the installation of the new release has already begun. The sources are saved to a file before
    the first change, so that a rerun after an interruption still has them.
    """
    if not read_text(UNFINISHED_MARKER):
        contents = {
            path: text for path in packages.source_files() if re.search(rf"\b{old}\b", text := read_text(path))
        }
        os.makedirs(os.path.dirname(SAVED_SOURCES), exist_ok=True)
        write_text(SAVED_SOURCES, json.dumps(contents))
    stored = read_text(SAVED_SOURCES)
    return dict(json.loads(stored)) if stored else None


def check_disk_space() -> None:
    """Raise PackageError if a new release could fill a disk. An installation that has begun is not refused."""
    has_begun = read_text(UNFINISHED_MARKER) and not read_text(SAVED_SOURCES)
    if not has_begun and (problems := space_problems()):
        raise PackageError("; ".join(problems))


def space_problems() -> list[str]:
    """Describe each file system that is too small for a release upgrade."""
    needs: dict[str, float] = {}
    for path, gigabytes in NEEDED_GB.items():
        needs[mount_point(path)] = needs.get(mount_point(path), 0) + gigabytes
    problems = [
        f"only {free:.1f} GB are free on {path}, and a new release needs {gigabytes:g} GB"
        for path, gigabytes in needs.items()
        if (free := shutil.disk_usage(path).free / 1e9) < gigabytes
    ]
    if os.path.ismount(BOOT):
        boot = shutil.disk_usage(BOOT)
        if boot.total / 1e6 < BOOT_SIZE_MB * USABLE_SHARE or boot.free / 1e6 < BOOT_FREE_MB:
            problems.append(
                f"{BOOT} has {boot.total / 1e6:.0f} MB with {boot.free / 1e6:.0f} MB free, "
                f"and a new release needs {BOOT_SIZE_MB} MB with {BOOT_FREE_MB} MB free"
            )
    return problems


def mount_point(path: str) -> str:
    """Return the mount point of the file system that holds a path."""
    path = os.path.realpath(path)
    while not os.path.ismount(path):
        path = os.path.dirname(path)
    return path


def read_text(path: str) -> str:
    """Return the text of a file, or "" if the file is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def write_text(path: str, text: str) -> None:
    """Write a file and flush it to disk.

    A new file is made readable only for root, because package sources can contain passwords.
    """
    with open(path, "w", encoding="utf-8", errors="surrogateescape", opener=partial(os.open, mode=0o600)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())


def complete_interrupted() -> None:
    """Complete an interrupted installation. Ignore a failure, because the requested installation can fix it."""
    with suppress(PackageError):
        run_in_unit(list(packages.FINISH_COMMAND))


def run_in_unit(command: list[str]) -> None:
    """Run a command in a systemd unit, and wait for it. On failure, raise PackageError with its last output."""
    output = (f"--property=StandardOutput=truncate:{LOG}", f"--property=StandardError=append:{LOG}")
    args = ["systemd-run", f"--unit={UNIT}", "--quiet", "--wait", "--collect", *output]
    result = subprocess.run(
        [*args, *(f"--setenv={name}={value}" for name, value in packages.ENVIRONMENT.items()), *command],
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if result.returncode:
        lines = (result.stderr + read_text(LOG)).strip().splitlines()[-12:]
        raise PackageError("\n".join([f"the full output is in {LOG}", *lines]))


def wait_for_interrupted() -> None:
    """Wait for an installation whose caller was interrupted."""
    while os.path.exists(RUNNING_MARKER):
        time.sleep(1)
