"""Finish an interrupted package installation.

Usage: python3 - PACKAGES [renew]

With `renew`, the program also downloads the package index again, and checks that PACKAGES (a JSON list of names)
can be installed. It prints a line for each change. If the repair fails, it exits with code 1 and a message.
"""

import contextlib
import fcntl
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator

LOCK_SECONDS = 120
POLICY = "/usr/sbin/policy-rc.d"
SAVED_POLICY = "/usr/sbin/policy-rc.d.before-cluster"  # the user's policy is kept here during an installation
NO_START_POLICY = "#!/bin/sh\nexit 101\n"
KEEP_CONFIG = ("--force-confdef", "--force-confold")
APT = (
    "apt-get", "-y", "-q", "--no-install-recommends",
    "-o", f"DPkg::Lock::Timeout={LOCK_SECONDS}",
    *(word for option in KEEP_CONFIG for word in ("-o", f"Dpkg::Options::={option}")),
)  # fmt: skip
NONINTERACTIVE_ENV = {**os.environ, "DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C"}


def main() -> None:
    """Repair the packages."""
    packages, renew = json.loads(sys.argv[1]), sys.argv[2:] == ["renew"]
    wait_for_lock()
    index_error = refresh_index() if renew else ""
    with block_service_starts():
        if broken_packages() or any(name.isdigit() for name in os.listdir("/var/lib/dpkg/updates")):
            error = finish_installation()
            print("finished an interrupted package installation")
            if error:
                sys.exit(f"The packages could not be repaired: {error}")
    if renew:
        code, error = run("apt-get", "-s", "install", *packages)
        if code != 0:
            sys.exit(
                f"The packages cannot be installed: {index_error or error} "
                "Check their names, and whether the node can reach its package mirror (/etc/apt/sources.list*)."
            )


def run(*args: str) -> tuple[int, str]:
    """Run a program non-interactively. Return its exit code and its error messages."""
    result = subprocess.run(
        args,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        env=NONINTERACTIVE_ENV,
        check=False,
    )
    errors = [line for line in result.stdout.splitlines() if line.startswith(("E:", "W:", "dpkg:"))]
    return result.returncode, " ".join(errors) or result.stdout[-500:].strip()


def wait_for_lock() -> None:
    """Wait until no other program is installing packages. dpkg fails at once if its lock is taken."""
    deadline = time.monotonic() + LOCK_SECONDS
    with open("/var/lib/dpkg/lock-frontend", "w", encoding="ascii") as lock:
        while True:
            try:
                fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                if time.monotonic() > deadline:
                    sys.exit(
                        f"Another program has held dpkg's lock for more than {LOCK_SECONDS} s. "
                        "Wait until it exits (see `ps aux | grep -E 'apt|dpkg'`), then run the command again."
                    )
                time.sleep(1)
            else:
                return


@contextlib.contextmanager
def block_service_starts() -> Iterator[None]:
    """Keep newly installed services from starting in a `with` block. A leftover policy-rc.d is removed first."""
    with contextlib.suppress(FileNotFoundError), open(POLICY, encoding="utf-8", errors="replace") as file:
        if file.read() == NO_START_POLICY:
            os.unlink(POLICY)
            print(f"removed {POLICY}, which an interrupted package installation had left behind")
    if os.path.lexists(SAVED_POLICY) and not os.path.lexists(POLICY):
        os.rename(SAVED_POLICY, POLICY)
    if os.path.exists(POLICY):  # the user's own policy-rc.d is not changed
        yield
        return
    with open(POLICY, "w", encoding="ascii") as file:
        file.write(NO_START_POLICY)
    os.chmod(POLICY, 0o755)
    try:
        yield
    finally:
        os.unlink(POLICY)


def package_states() -> list[list[str]]:
    """Return the name, the error flag and the status of all packages."""
    command = ("dpkg-query", "-W", "-f", "${binary:Package} ${db:Status-Eflag} ${db:Status-Status}\n")
    output = subprocess.run(command, capture_output=True, text=True, errors="replace", check=True).stdout
    return [line.split() for line in output.splitlines()]


def broken_packages() -> list[str]:
    """Return the packages whose installation or removal is incomplete."""
    complete = ("installed", "config-files", "not-installed")
    return [name for name, flag, status in package_states() if flag != "ok" or status not in complete]


def half_unpacked_packages() -> list[str]:
    """Return the packages with missing files, which must be unpacked again."""
    return [name for name, flag, status in package_states() if flag != "ok" or status == "half-installed"]


def finish_installation() -> str:
    """Finish the interrupted installation. Return the remaining error, or "" on success."""
    run("dpkg", "--configure", "-a", *KEEP_CONFIG)
    if names := half_unpacked_packages():
        run(*APT, "install", "--reinstall", *names)
    code, error = run(*APT, "-f", "install")
    if code == 0 and not broken_packages():
        return ""
    return f"{' '.join(broken_packages()) or '`apt-get -f install` failed'}: {error}"


def refresh_index() -> str:
    """Discard the package index, and download it again. Return the error, if any.

    A plain `apt-get update` is not enough, because apt does not detect a damaged index. If the mirror is
    unreachable, the old index is put back.
    """
    lists, backup = "/var/lib/apt/lists", "/var/lib/apt/lists.cluster"
    shutil.rmtree(backup, ignore_errors=True)
    shutil.move(lists, backup)  # falls back to copying if a container cannot rename a directory from its image
    os.makedirs(f"{lists}/partial")
    code, error = run(
        "apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "-o", "Acquire::http::Timeout=20", "update"
    )
    if code != 0:
        shutil.rmtree(lists)
        shutil.move(backup, lists)
        return error
    shutil.rmtree(backup)
    print("downloaded the package index again")
    return ""
