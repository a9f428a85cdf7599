"""Write the accounts of Memcached to its SASL database, which the server reads at each login."""

import socket
import subprocess
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.settings import Settings

DATABASE = Path("/run/cluster-memcached/sasldb2")


def write_accounts(settings: Settings, database: Path = DATABASE) -> None:
    """Replace the database with one that has exactly the accounts of the settings."""
    if not settings.accounts:
        return
    new = database.with_suffix(".new")
    new.unlink(missing_ok=True)
    for account, password in settings.accounts.items():
        # Memcached looks for accounts in the realm of its host name.
        words = ["/usr/sbin/saslpasswd2", "-c", "-p", "-f", str(new), "-u", socket.gethostname(), account]
        done = subprocess.run(words, input=password, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RefusedError(f"cannot create account {account}: {done.stderr.strip()}")
    new.replace(database)
