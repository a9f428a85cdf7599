"""The SSH connection over which a module was started."""

import os


def client_connection() -> str:
    """Return the value of SSH_CONNECTION: client address and port, server address and port. Empty without SSH.

    sudo removes the variable from the environment, so the environments of all parent processes are searched.
    """
    connection, pid = "", os.getpid()
    while pid > 1:
        try:
            with open(f"/proc/{pid}/environ", "rb") as handle:
                values = [
                    variable[15:]
                    for variable in handle.read().split(b"\0")
                    if variable.startswith(b"SSH_CONNECTION=")
                ]
            with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as handle:
                pid = int(handle.read().rpartition(")")[2].split()[1])
        except OSError:
            break
        connection = values[0].decode() if values else connection
    return connection
