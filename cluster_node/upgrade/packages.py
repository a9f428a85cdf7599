"""List and install updates of Debian packages. The argument is a JSON request, and the output is a JSON reply.

    {"step": "list"}                                     list the available updates
    {"step": "wait"}                                     only wait for an installation that is running
    {"step": "install", "versions": {"nginx": "1.2"}}    install these versions, even if they are older
    {"step": "release", "old": "bookworm", "new": "trixie"}    upgrade the whole system to a new Debian release

The installation runs in a separate systemd unit, so that it continues if the connection is lost. The next request
waits until the previous request and its installation have ended. Configuration files with local changes are not
overwritten, and apt asks no questions.
"""

import json
import os
import re
import shlex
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
# This file is checked instead of calling systemctl, because systemctl can fail during an upgrade.
RUNNING_MARKER = f"/run/systemd/transient/{UNIT}"  # exists while the unit runs
LOG = "/var/log/cluster-upgrade.log"
# needrestart is suspended, because it would restart unrelated services during the upgrade. Each package restarts
# its own services.
ENVIRONMENT = ("DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_MODE=l", "NEEDRESTART_SUSPEND=1", "LC_ALL=C.UTF-8")
APT = (
    *("apt-get", "--yes", "--quiet", "-o", "DPkg::Lock::Timeout=600"),
    *("-o", "Dpkg::Options::=--force-confdef", "-o", "Dpkg::Options::=--force-confold"),
)
# Matches an update in the output of `apt-get --simulate`, for example:
# Inst nginx [1.0] (1.1 Debian-Security:12/stable-security [amd64])
UPDATE = re.compile(r"^Inst (\S+) \[([^\]]+)\] \((\S+) (.*) \[\S+\]\)", re.MULTILINE)
REMOVAL = re.compile(r"^Remv (\S+)", re.MULTILINE)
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
NEEDED_GB = {"/": 0.5, "/usr": 2.0, "/var/lib/dpkg": 0.5, "/var/cache/apt/archives": 2.0}
# Debian 13's release notes (5.1.5) ask for a /boot of 768 MB, with 300 MB free. The file system uses a part of it.
BOOT, BOOT_SIZE_MB, BOOT_FREE_MB, USABLE_SHARE = "/boot", 768, 300, 0.9
INDEX_LOCK_SECONDS = 120


class UpgradeError(Exception):
    """apt or dpkg failed."""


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
            install(request["versions"])
        if request["step"] == "release":
            upgrade_release(request["old"], request["new"])
        print(json.dumps(list_updates() if request["step"] == "list" else {"reboot": reboot_reasons()}))
    except UpgradeError as error:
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


def update_index() -> None:
    """Refresh the package lists. Raise UpgradeError if a mirror cannot be read, which apt only warns about.

    Wait if another program holds the lock of the lists. DPkg::Lock::Timeout does not cover that lock.
    """
    deadline = time.monotonic() + INDEX_LOCK_SECONDS
    while True:
        try:
            run(["apt-get", "--quiet=2", "--error-on=any", "update"])
            return
        except UpgradeError as error:
            if "Could not get lock" not in str(error) or time.monotonic() > deadline:
                raise
        time.sleep(1)


def list_updates() -> dict[str, object]:
    """Refresh the package lists, and return the available updates of all installed packages."""
    update_index()
    held = run(["apt-mark", "showhold"]).split()
    # With --ignore-hold, the output also has the new versions of held packages.
    available = parse_updates(run(["apt-get", "--simulate", "--with-new-pkgs", "--ignore-hold", "upgrade"]), held)
    downloadable = versions_on_mirrors([str(row["name"]) for row in available])
    rows = [{**row, "returnable": (row["name"], row["old"]) in downloadable} for row in available]
    system = {"release": installed_release(), "upgrading": read_text(UNFINISHED_MARKER)}
    return {"updates": rows, **system, "no_room": space_problems()}


def versions_on_mirrors(names: list[str]) -> set[tuple[str, ...]]:
    """Return the versions that can be downloaded, as (package, version). Some mirrors keep no old versions."""
    rows = run(["apt-cache", "madison", *names]).splitlines() if names else []
    return {tuple(word.strip() for word in row.split("|")[:2]) for row in rows}


def installed_release() -> str:
    """Return the name of the installed Debian release."""
    match = re.search(r"^VERSION_CODENAME=(\w+)", read_text("/etc/os-release"), re.MULTILINE)
    return match[1] if match else ""


def parse_updates(simulation: str, held: list[str]) -> list[dict[str, object]]:
    """Return the updates in the output of `apt-get --simulate`."""
    return [
        {"name": name, "old": old, "new": new, "security": "-security" in archives.lower(), "held": name in held}
        for name, old, new, archives in UPDATE.findall(simulation)
    ]


def install(versions: dict[str, str]) -> None:
    """Install these versions. Packages that were installed as dependencies remain marked as automatic."""
    specs = [f"{name}={version}" for name, version in sorted(versions.items())]
    complete_interrupted()
    command = [*APT, "--allow-downgrades", "--no-install-recommends", "install", *specs]
    if automatic := run(["apt-mark", "showauto", *versions]).split() if versions else []:
        # apt marks each named package as manual. The unit restores the marks, also if the installation fails.
        restore = shlex.join(["apt-mark", "-qq", "auto", *automatic])
        command = ["sh", "-c", f"trap {shlex.quote(restore)} EXIT; {shlex.join(command)}"]
    run_in_unit(command)


def upgrade_release(old: str, new: str) -> None:
    """Upgrade to a new Debian release, in the two steps that its release notes recommend.

    The package sources are restored if the mirrors do not have the new release, or if the upgrade would remove
    packages that the user installed.
    """
    check_disk_space()
    complete_interrupted()
    old_sources = original_sources(old)
    write_text(UNFINISHED_MARKER, new)
    for path in source_files():
        if re.search(rf"\b{old}\b", text := read_text(path)):
            write_text(path, re.sub(rf"\b{old}\b", new, text))
    try:
        update_index()
        check_removals()
    except UpgradeError:
        if old_sources is not None:
            for path, text in old_sources.items():
                write_text(path, text)
            os.unlink(UNFINISHED_MARKER)
        raise
    with suppress(FileNotFoundError):
        os.unlink(SAVED_SOURCES)
    apt = " ".join(APT)
    run_in_unit(["sh", "-ec", f"{apt} upgrade --without-new-pkgs; {apt} full-upgrade; {RESTART_LOGINS}"])
    os.unlink(UNFINISHED_MARKER)
    if installed_release() != new:
        raise UpgradeError(
            f"the node still runs {installed_release()}; "
            f"change its package sources to {new} by hand, then try again"
        )


def original_sources(old: str) -> dict[str, str] | None:
    """Return the old package sources, which are restored if the upgrade is refused.

    Return None if the installation of the new release has already begun. The sources are saved to a file before
    the first change, so that a rerun after an interruption still has them.
    """
    if not read_text(UNFINISHED_MARKER):
        contents = {path: text for path in source_files() if re.search(rf"\b{old}\b", text := read_text(path))}
        os.makedirs(os.path.dirname(SAVED_SOURCES), exist_ok=True)
        write_text(SAVED_SOURCES, json.dumps(contents))
    stored = read_text(SAVED_SOURCES)
    return dict(json.loads(stored)) if stored else None


def check_disk_space() -> None:
    """Raise UpgradeError if a new release could fill a disk. An installation that has begun is not refused."""
    has_begun = read_text(UNFINISHED_MARKER) and not read_text(SAVED_SOURCES)
    if not has_begun and (problems := space_problems()):
        raise UpgradeError("; ".join(problems))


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


def check_removals() -> None:
    """Raise UpgradeError if the new release would remove packages that are marked as manually installed.

    Libraries are ignored, because a new release replaces them with packages that have different names.
    """
    removed = REMOVAL.findall(run(["apt-get", "--simulate", "full-upgrade"]))
    manual = set(run(["apt-mark", "showmanual"]).split())
    if conflicts := [name for name in removed if name in manual and not name.startswith("lib")]:
        hint = "remove them yourself, or allow their removal with: apt-mark auto"
        raise UpgradeError(f"the new release would remove {', '.join(conflicts)}; {hint} {' '.join(conflicts)}")


def source_files() -> list[str]:
    """Return the files with package sources."""
    return [
        "/etc/apt/sources.list",
        *glob("/etc/apt/sources.list.d/*.list"),
        *glob("/etc/apt/sources.list.d/*.sources"),
    ]


def read_text(path: str) -> str:
    """Return the text of a file, or "" if the file is missing."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def write_text(path: str, text: str) -> None:
    """Write a file and flush it to disk.

    A new file is made readable only for root, because apt sources can contain passwords.
    """
    with open(path, "w", encoding="utf-8", errors="surrogateescape", opener=partial(os.open, mode=0o600)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())


def complete_interrupted() -> None:
    """Complete an interrupted installation. Ignore a failure, because the requested installation can fix it."""
    with suppress(UpgradeError):
        run_in_unit(["dpkg", "--configure", "-a", "--force-confdef", "--force-confold"])


def run_in_unit(command: list[str]) -> None:
    """Run a command in a systemd unit, and wait for it. On failure, raise UpgradeError with its last output."""
    output = (f"--property=StandardOutput=truncate:{LOG}", f"--property=StandardError=append:{LOG}")
    args = ["systemd-run", f"--unit={UNIT}", "--quiet", "--wait", "--collect", *output]
    result = subprocess.run(
        [*args, *(f"--setenv={pair}" for pair in ENVIRONMENT), *command],
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if result.returncode:
        lines = (result.stderr + read_text(LOG)).strip().splitlines()[-12:]
        raise UpgradeError("\n".join([f"the full output is in {LOG}", *lines]))


def wait_for_interrupted() -> None:
    """Wait for an installation whose caller was interrupted."""
    while os.path.exists(RUNNING_MARKER):
        time.sleep(1)


def run(command: list[str]) -> str:
    """Return the output of a command. Raise UpgradeError if it fails."""
    environment = {**os.environ, "LC_ALL": "C.UTF-8"}
    result = subprocess.run(
        command, capture_output=True, text=True, errors="replace", env=environment, check=False
    )
    if result.returncode:
        raise UpgradeError(f"{command[0]} failed: {result.stderr.strip() or result.stdout.strip()[-600:]}")
    return result.stdout
