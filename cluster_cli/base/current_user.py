"""Identify the user who runs the program. Prefer the kernel's data to environment variables."""

import os
import platform
import pwd
from pathlib import Path

NO_LOGIN_UID = 4_294_967_295  # the loginuid of a process that belongs to no login session; see proc(5)


def current_session() -> dict[str, str]:
    """Return the account, the machine, and the origin of the session.

    The result has the following keys. A key is omitted if its value is empty.
        who: The current account and machine, as "account@machine".
        login: The account that logged in, before sudo or su. It comes from the kernel, or else from SUDO_USER.
        from: The client address of an SSH session.
        terminal: The name of the terminal.
    """
    session = {
        "who": f"{account_name(os.getuid())}@{platform.node()}",
        "login": login_account(),
        "from": os.environ.get("SSH_CONNECTION", "").split(" ")[0],
        "terminal": terminal_name(),
    }
    return {key: value for key, value in session.items() if value}


def account_name(uid: int) -> str:
    """Return the name of an account, or its UID if it has no name."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def login_account() -> str:
    """Return the account that logged in, or an empty string if it is the same as the current account."""
    try:
        uid = int(Path("/proc/self/loginuid").read_text())
    except (OSError, ValueError):
        uid = NO_LOGIN_UID
    name = account_name(uid) if uid != NO_LOGIN_UID else os.environ.get("SUDO_USER", "")
    return "" if name == account_name(os.getuid()) else name


def terminal_name() -> str:
    """Return the name of the terminal; empty if there is none."""
    try:
        return os.ttyname(0)
    except OSError:
        return ""
