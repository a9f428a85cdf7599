"""The user who runs the program, according to the kernel and not to environment variables."""

import os
import platform
import pwd
from pathlib import Path

NOBODY = 4_294_967_295  # loginuid of a process without a login, proc(5)


def current_session() -> dict[str, str]:
    """Return the account, the machine, and the origin of the session.

    The result has these keys, except for those whose value would be empty:
        who: The current account and machine, as "account@machine".
        login: The account that logged in, before sudo or su. It comes from the kernel, or else from SUDO_USER.
        from: The client address of an SSH session.
        terminal: The name of the terminal.
    """
    session = {
        "who": f"{account(os.getuid())}@{platform.node()}",
        "login": login(),
        "from": os.environ.get("SSH_CONNECTION", "").split(" ")[0],
        "terminal": terminal(),
    }
    return {key: value for key, value in session.items() if value}


def account(uid: int) -> str:
    """Return the name of an account, or its number if it has no name."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def login() -> str:
    """Return the account that logged in; empty if it is the current account."""
    try:
        uid = int(Path("/proc/self/loginuid").read_text())
    except (OSError, ValueError):
        uid = NOBODY
    name = account(uid) if uid != NOBODY else os.environ.get("SUDO_USER", "")
    return "" if name == account(os.getuid()) else name


def terminal() -> str:
    """Return the name of the terminal; empty if there is none."""
    try:
        return os.ttyname(0)
    except OSError:
        return ""
