"""Install packages with apt-get.

This is faster than ansible.builtin.apt, which also loads the package index into Python and runs apt-mark. Those
steps add more than half a second of processor time on each node.
"""

import contextlib
import os
import time

MAX_INDEX_AGE_SECONDS = 86400  # a package index older than this is updated before the installation
LOCK_SECONDS = 120
INDEX_STAMPS = ("/var/lib/apt/periodic/update-success-stamp", "/var/lib/apt/lists")
# cluster_node/preparation/repair_packages.py cleans up these files after an interrupted installation.
POLICY = "/usr/sbin/policy-rc.d"
SAVED_POLICY = "/usr/sbin/policy-rc.d.before-cluster"
NO_START_POLICY = "#!/bin/sh\nexit 101\n"
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "DEBIAN_PRIORITY": "critical", "LC_ALL": "C.UTF-8"}
INSTALL_OPTIONS = (
    "APT::Cmd::Pattern-Only=true",  # otherwise apt-get treats an unknown name as a regular expression
    "APT::Install-Recommends=false",
    f"DPkg::Lock::Timeout={LOCK_SECONDS}",
    "Dpkg::Options::=--force-confdef",
    "Dpkg::Options::=--force-confold",
    "Dpkg::Use-Pty=false",
)


def install(module, names):
    """Install packages without starting their services. Return the errors of apt-get; empty if it succeeds.

    After a failure, update the index and try again, because an old index can list files that the mirror no longer
    has. The installation is attempted even if the update fails for one repository, because another repository
    might have the packages.
    """
    if index_age() > MAX_INDEX_AGE_SECONDS:
        update_index(module)
    args = ["install", "--yes", *(f"--option={option}" for option in INSTALL_OPTIONS), "--", *names]
    with prevent_service_starts():
        if not apt_get(module, args):
            return ""
        update_error = update_index(module)
        error = apt_get(module, args)
    return error and f"{error}\n{update_error}".strip()


def index_age():
    """Return the seconds since the package index was updated."""
    stamps = [os.stat(path).st_mtime for path in INDEX_STAMPS if os.path.exists(path)]
    return time.time() - (stamps[0] if stamps else 0)


def update_index(module):
    """Update the package index, and return the errors. Wait if another program is updating the index."""
    deadline = time.monotonic() + LOCK_SECONDS
    while "Could not get lock" in (error := apt_get(module, ["update"])) and time.monotonic() < deadline:
        time.sleep(1)
    return error


def apt_get(module, args):
    """Run apt-get. Return its errors; empty if it succeeds."""
    rc, out, err = module.run_command(["apt-get", "--quiet", *args], environ_update=ENVIRONMENT)
    if rc == 0:
        return ""
    conflicts = "".join(out.partition("The following packages have unmet dependencies")[1:])  # printed to stdout
    return f"{conflicts}{err}".strip() or f"apt-get exited with code {rc}"


@contextlib.contextmanager
def prevent_service_starts():
    """Prevent packages from starting their services in this block. An existing policy is restored afterwards."""
    if os.path.lexists(POLICY) and not os.path.lexists(SAVED_POLICY):
        os.rename(POLICY, SAVED_POLICY)
    try:
        with open(POLICY, "w", encoding="ascii") as file:
            file.write(NO_START_POLICY)
        os.chmod(POLICY, 0o755)
        yield
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(POLICY)
        if os.path.lexists(SAVED_POLICY):
            os.rename(SAVED_POLICY, POLICY)
