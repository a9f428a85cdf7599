"""Write Memcached's accounts to its SASL database, which the server reads at each login."""

import socket
import subprocess
from pathlib import Path

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.memcached.settings import Settings

DATABASE, NAMES = Path("/run/cluster-memcached/sasldb2"), "accounts"


def write_accounts(settings: Settings, database: Path = DATABASE) -> None:
    """Replace the database with one that has exactly the accounts in the settings."""
    if not settings.accounts:
        return
    temp_path = database.with_suffix(".new")
    temp_path.unlink(missing_ok=True)
    for account, password in settings.accounts.items():
        # Memcached uses its host name as the SASL realm, so create the account in that realm.
        args = ["/usr/sbin/saslpasswd2", "-c", "-p", "-f", str(temp_path), "-u", socket.gethostname(), account]
        result = subprocess.run(
            args, input=password, capture_output=True, text=True, errors="replace", check=False
        )
        if result.returncode:
            raise RefusedError(f"cannot create account {account}: {result.stderr.strip()}")
    temp_path.replace(database)
    names = database.with_name(NAMES)  # all accounts that may have a connection
    names.write_text(" ".join({*settings.accounts, *(names.read_text().split() if names.exists() else ())}))


def close_connections(settings: Settings, database: Path = DATABASE) -> None:
    """Close all connections if an account was removed. The server does not tell whose they are."""
    names = database.with_name(NAMES)
    if not names.exists() or {*names.read_text().split()} <= settings.accounts.keys():
        return
    selection = ("--no-header", "--tcp", "--numeric", "state", "established", f"sport = :{settings.port}")

    def clients() -> set[str]:
        return {line.split()[3] for line in run("ss", *selection).splitlines()}

    before = clients()
    run("ss", "--kill", *selection)
    if before & clients():  # the kernel cannot close sockets of other processes
        run("systemctl", "--no-block", "restart", "memcached")
    names.write_text(" ".join(settings.accounts))
