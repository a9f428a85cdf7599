"""Install, remove and repair packages with apt-get.

This is faster than ansible.builtin.apt, which also loads the package index into Python and runs apt-mark. Those
steps add more than half a second of processor time on each node.
"""

import fcntl
import os
import re
import shutil
import time
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from glob import glob

from cluster_node.packages.command import LOCK_SECONDS, PackageError, error_of, run
from cluster_node.packages.dpkg import incomplete, installed, read_text

MAX_INDEX_AGE_SECONDS = 86400  # an older index is updated before an installation
INDEX = "/var/lib/apt/lists"
INDEX_STAMPS = ("/var/lib/apt/periodic/update-success-stamp", INDEX)
SOURCES = "/etc/apt/sources.list"
# The directories that an installation fills, each with the gigabytes that a new release needs there.
FOLDERS = {"/var/lib/dpkg": 0.5, "/var/cache/apt/archives": 2.0}
# apt protects these packages although a minimal system lacks them. GlusterFS brings e2fsprogs along.
PROTECTED = {"e2fsprogs"}
CLEAN_COMMAND = "apt-get clean"  # for hints

POLICY = "/usr/sbin/policy-rc.d"
SAVED_POLICY = "/usr/sbin/policy-rc.d.before-cluster"  # the user's policy is kept here during an installation
NO_START_POLICY = "#!/bin/sh\nexit 101\n"

KEEP_CONFIG = ("--force-confdef", "--force-confold")
FINISH_COMMAND = ("dpkg", "--configure", "-a", *KEEP_CONFIG)
APT = (
    *("apt-get", "--yes", "--quiet", f"--option=DPkg::Lock::Timeout={LOCK_SECONDS}"),
    *(f"--option=Dpkg::Options::={option}" for option in KEEP_CONFIG),
)
# Without Pattern-Only, apt-get treats an unknown name as a regular expression.
INSTALL = ("install", "--no-install-recommends", "-oAPT::Cmd::Pattern-Only=true", "-oDpkg::Use-Pty=false")
# Answers "no" to the question whether a purge deletes the databases. An administrator might have answered "yes".
KEEP_DATA = {"mariadb-server": "mariadb-server mariadb-server/postrm_remove_databases boolean false\n"}
LEFT_BY_REMOVAL = {
    "haproxy": "/var/lib/haproxy/dev/log",
    "mariadb-server": "/etc/mysql/debian.cnf",
    "nginx-common": "/var/www/html/index.nginx-debian.html",
}


def version(name: str) -> str:
    """Return a package's installed version, or else its available version. Return "" if it has neither."""
    if found := installed().get(name):
        return found
    match = re.search(r"Candidate: (\d\S*)", run("apt-cache", "policy", name))
    return match[1] if match else ""


def added_repositories() -> list[str]:
    """Return the names of the repositories that `cluster` has added."""
    matches = (re.search(r"/cluster-([a-z0-9-]+)\.sources$", path) for path in glob(f"{SOURCES}.d/*"))
    return sorted(match[1] for match in matches if match)


def update_index(*options: str) -> str:
    """Update the package index. Return the error, also for an unreachable mirror, which apt only warns about.

    Wait if another program is updating the index. DPkg::Lock::Timeout does not cover that lock.
    """
    command, deadline = ("apt-get", "--quiet=2", "--error-on=any", *options), time.monotonic() + LOCK_SECONDS
    while "Could not get lock" in (error := error_of(*command, "update")) and time.monotonic() < deadline:
        time.sleep(1)
    return error


def install(names: Sequence[str]) -> None:
    """Install packages without starting their services.

    After a failure, update the index and try again, because an old index can list files that the mirror no longer
    has. The installation is attempted even if the update fails, because another repository might have them.
    """
    if invalid := [name for name in names if name.endswith("-")]:  # apt-get would remove the package
        raise PackageError(f"{invalid[0]} is not the name of a package")
    updated_at = next((os.stat(path).st_mtime for path in INDEX_STAMPS if os.path.exists(path)), 0)
    if time.time() - updated_at > MAX_INDEX_AGE_SECONDS:
        update_index()
    with no_service_starts():
        if error_of(*APT, *INSTALL, "--", *names):
            index_error = update_index()
            if error := error_of(*APT, *INSTALL, "--", *names):
                raise PackageError(f"{error}\n{index_error}".strip())


@contextmanager
def no_service_starts() -> Iterator[None]:
    """Keep packages from starting their services in a `with` block. The user's policy is restored afterwards."""
    if os.path.lexists(POLICY) and not (os.path.lexists(SAVED_POLICY) and read_text(POLICY) == NO_START_POLICY):
        os.rename(POLICY, SAVED_POLICY)
    try:
        with open(POLICY, "w", encoding="ascii") as file:
            file.write(NO_START_POLICY)
        os.chmod(POLICY, 0o755)
        yield
    finally:
        with suppress(FileNotFoundError):
            os.unlink(POLICY)
        if os.path.lexists(SAVED_POLICY):
            os.rename(SAVED_POLICY, POLICY)


def simulated_removals(*arguments: str) -> list[str]:
    """Return the packages that apt-get would remove with these arguments."""
    return re.findall(r"^(?:Purg|Remv) (\S+)", run("apt-get", "--simulate", *arguments), re.MULTILINE)


def removal_obstacle(names: Sequence[str]) -> str:
    """Return why installed packages cannot be removed; empty if they can."""
    try:
        others = sorted({*simulated_removals("purge", *names)} - {*names})
    except PackageError as error:
        return str(error)
    return f"{', '.join(others)} would be removed, too" if others else ""


def remove(names: Sequence[str], keep_config: Collection[str]) -> None:
    """Remove packages with their configuration, except for that of `keep_config`. Databases are kept."""
    if answers := "".join(KEEP_DATA.get(name, "") for name in names):
        run("debconf-set-selections", stdin=answers)
    for verb, keeps in (("remove", True), ("purge", False)):
        if chosen := [name for name in names if (name in keep_config) == keeps]:
            run(*APT, verb, *chosen, *(["--allow-remove-essential"] if PROTECTED & {*chosen} else []))


def is_interrupted() -> bool:
    """Return whether an installation was interrupted."""
    return is_unfinished() or read_text(POLICY) == NO_START_POLICY


def is_unfinished() -> bool:
    """Return whether dpkg has work left."""
    return bool(incomplete() or glob("/var/lib/dpkg/updates/[0-9]*"))


def repair() -> Iterator[str]:
    """Finish an interrupted installation. Yield a line for each change."""
    wait_for_lock()
    if read_text(POLICY) == NO_START_POLICY:
        os.unlink(POLICY)
        yield f"removed {POLICY}, which an interrupted package installation had left behind"
    with no_service_starts():
        if not is_unfinished():
            return
        error_of(*FINISH_COMMAND)
        if names := [name for name, lacks_files in incomplete().items() if lacks_files]:
            error_of(*APT, *INSTALL, "--reinstall", *names)
        error = error_of(*APT, *INSTALL, "--fix-broken")
    if (broken := incomplete()) or error:
        raise PackageError(f"The packages could not be repaired: {' '.join([*broken, error])}")
    yield "finished an interrupted package installation"


def wait_for_lock() -> None:
    """Wait until no other program is installing packages. dpkg fails at once if its lock is taken."""
    deadline = time.monotonic() + LOCK_SECONDS
    with open("/var/lib/dpkg/lock-frontend", "w", encoding="ascii") as lock:
        while time.monotonic() < deadline:
            with suppress(OSError):
                fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                return
            time.sleep(1)
    raise PackageError(
        f"Another program has held dpkg's lock for more than {LOCK_SECONDS} s. "
        "Wait until it exits (see `ps aux | grep -E 'apt|dpkg'`), then run the command again."
    )


def renew_index() -> str:
    """Discard the package index, and download it again. Return the error, if any.

    An update is not enough, because apt does not detect a damaged index. After an error, the old one is put back.
    """
    wait_for_lock()
    backup = f"{INDEX}.cluster"
    shutil.rmtree(backup, ignore_errors=True)
    shutil.move(INDEX, backup)  # falls back to copying if a container cannot rename a directory from its image
    os.makedirs(f"{INDEX}/partial")
    if error := update_index("-oAcquire::http::Timeout=20"):
        shutil.rmtree(INDEX)
        shutil.move(backup, INDEX)
    shutil.rmtree(backup, ignore_errors=True)
    return error


def check_installable(names: Sequence[str], index_error: str) -> None:
    """Raise PackageError if packages cannot be installed. An error of `renew_index` is the likelier reason."""
    if error := error_of("apt-get", "--simulate", "install", *names):
        raise PackageError(
            f"The packages cannot be installed: {index_error or error} "
            f"Check their names, and whether the node can reach its package mirror ({SOURCES}*)."
        )
