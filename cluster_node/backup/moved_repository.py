"""Handle a repository that was moved here from another machine, until its backups have been restored.

After such a move, no new backups are made of a database or file set until it has been restored. Before the
restore, a database is empty, so a new backup would not continue the earlier backups.
"""

import os
import pwd
import stat
from contextlib import suppress

from cluster_node.backup.settings import DATA_DIR, Settings
from cluster_node.base.errors import BusyError

WAITING_DIR = f"{DATA_DIR}/waiting"  # one empty file per database or file set that awaits its restore


def take_ownership(settings: Settings, account: str) -> None:
    """Make an account the owner of the repository and of WAITING_DIR, if necessary. This needs root."""
    owner = pwd.getpwnam(account)
    folders = [(WAITING_DIR, "")] if settings.get("s3") else [(settings["store"], "config"), (WAITING_DIR, "")]
    for folder, sample in folders:
        with suppress(FileNotFoundError):
            if os.lstat(os.path.join(folder, sample)).st_uid != owner.pw_uid:
                change_owner(folder, owner)


def change_owner(root: str, owner: pwd.struct_passwd) -> None:
    """Change the owner of a directory tree, from the bottom up. Files with several hard links are skipped."""
    for folder, _, names in os.walk(root, topdown=False):
        os.chown(folder, owner.pw_uid, owner.pw_gid)
        for name in names:
            path = os.path.join(folder, name)
            status = os.lstat(path)
            if stat.S_ISREG(status.st_mode) and status.st_nlink == 1:
                os.chown(path, owner.pw_uid, owner.pw_gid, follow_symlinks=False)


def awaits_restore(name: str) -> bool:
    """Return whether a database or a file set waits for its restore."""
    return os.path.exists(os.path.join(WAITING_DIR, name))


def refuse_if_awaiting_restore(name: str) -> None:
    """Raise BusyError if a database or a file set waits for its restore."""
    if awaits_restore(name):
        raise BusyError(f"{name} has not been restored yet: finish the restore with `cluster up --restore-from`")


def allow_backups(name: str) -> None:
    """Let backups of a database or a file set start again after its restore."""
    with suppress(FileNotFoundError):
        os.unlink(os.path.join(WAITING_DIR, name))
