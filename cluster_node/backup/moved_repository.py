"""Handle a repository that was moved here from another machine, and whose data is not restored yet.

Until a database or file set is restored, it is not backed up: the current database is empty, and does not continue
the earlier backups.
"""

import os
import pwd
import stat
from contextlib import suppress

from cluster_node.backup.settings import PROGRAM_DATA, Settings
from cluster_node.base.errors import BusyError

WAITING = f"{PROGRAM_DATA}/waiting"  # has an empty file for each database or file set that awaits its restore


def take_ownership(settings: Settings, account: str) -> None:
    """Make an account the owner of the repository and of WAITING, unless it already is. Needs root."""
    owner = pwd.getpwnam(account)
    folders = [(WAITING, "")] if settings.get("s3") else [(settings["store"], "config"), (WAITING, "")]
    for folder, sample in folders:
        with suppress(FileNotFoundError):
            if os.lstat(os.path.join(folder, sample)).st_uid != owner.pw_uid:
                change_owner(folder, owner)


def change_owner(top: str, owner: pwd.struct_passwd) -> None:
    """Change the owner of a directory tree, from the bottom up. Files with several hard links are skipped."""
    for folder, _, names in os.walk(top, topdown=False):
        os.chown(folder, owner.pw_uid, owner.pw_gid)
        for name in names:
            path = os.path.join(folder, name)
            status = os.lstat(path)
            if stat.S_ISREG(status.st_mode) and status.st_nlink == 1:
                os.chown(path, owner.pw_uid, owner.pw_gid, follow_symlinks=False)


def is_waiting(name: str) -> bool:
    """Return whether a database or a file set waits for its restore."""
    return os.path.exists(os.path.join(WAITING, name))


def refuse_waiting(name: str) -> None:
    """Raise BusyError if a database or a file set waits for its restore."""
    if is_waiting(name):
        raise BusyError(f"{name} has not been restored yet: finish the restore with cluster up --restore-from")


def allow_backups(name: str) -> None:
    """Let backups of a database or a file set start again after its restore."""
    with suppress(FileNotFoundError):
        os.unlink(os.path.join(WAITING, name))
