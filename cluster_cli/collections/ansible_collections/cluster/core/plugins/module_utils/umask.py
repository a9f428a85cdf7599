"""The umask with which modules, and the programs that they start, create files and directories."""

import os


def reset() -> None:
    """Set the umask to 022. Every module that changes a node calls this first.

    sudo or PAM can give a session a stricter umask, with which services could not read their files. Private files
    do not depend on the umask, because they are created with their own mode.
    """
    os.umask(0o022)
