"""Helpers that all automatic rollbacks share: a lock, a token (the ID of one change) and a systemd timer."""

import contextlib
import fcntl
import os
import time
from collections.abc import Iterator

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import text_files

UNITS = "/etc/systemd/system"


@contextlib.contextmanager
def locked(path: str) -> Iterator[None]:
    """Hold an exclusive lock, so that Ansible and a rollback script never make changes at the same time.

    `path` is the lock file. Its directory is created with access for root only.
    """
    os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
    with open(path, "w", encoding="utf-8") as handle:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield


def new_token() -> str:
    """Return a unique name for one change."""
    return f"{os.getpid()}-{time.monotonic_ns()}"


def start(module: AnsibleModule, unit: str, seconds: int, script: str, *arguments: str) -> None:
    """Start a systemd timer that runs a script after a number of seconds, independently of this process.

    `script` is the path of the script, not its text. The script must be a file, because a multi-line command in
    the unit would not survive a daemon-reload.
    """
    command = ["systemd-run", "--quiet", "--collect", f"--unit={unit}", f"--on-active={seconds}"]
    rc, out, err = module.run_command(
        [*command, "--timer-property=AccuracySec=100ms", "/bin/sh", script, *arguments]
    )
    if rc != 0:
        module.fail_json(msg=f"cannot start the rollback timer, so nothing was changed: {(err or out).strip()}")


def stop(module: AnsibleModule, unit: str) -> None:
    """Stop a timer. If it has already expired, its script finds no token and does nothing."""
    module.run_command(["systemctl", "stop", f"{unit}.timer"])


def boot_files(unit: str) -> tuple[str, str]:
    """Return the paths of a unit that rolls back at boot, and of the link that enables it."""
    return f"{UNITS}/{unit}.service", f"{UNITS}/sysinit.target.wants/{unit}.service"


def enable_at_boot(unit: str, text: str) -> None:
    """Write and enable a unit that rolls back at the next boot. `systemctl enable` would run a daemon-reload."""
    path, link = boot_files(unit)
    text_files.write(path, text, 0o644)
    if not os.path.lexists(link):
        os.makedirs(os.path.dirname(link), exist_ok=True)
        os.symlink(path, link)


def disable_at_boot(unit: str) -> None:
    """Remove a unit that rolls back at boot."""
    for path in filter(os.path.lexists, boot_files(unit)):
        os.unlink(path)
