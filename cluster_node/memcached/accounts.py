"""Write Memcached's accounts to its SASL database, which the server reads at each login."""

import socket
import subprocess
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.memcached.settings import Settings

DATABASE = Path("/run/cluster-memcached/sasldb2")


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
