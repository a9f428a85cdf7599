"""End this node's sessions of locked accounts. Usage: sessions end|look ACCOUNT...

A server checks the lock only at a login, so a client that is connected would keep its rights.
"""

import json
import shutil
import sys
import time

from cluster_node.database.existing import query

LOCK_SECONDS = 30  # for the lock to reach this node by replication


def sessions_of(account: str) -> "list[str]":
    """Return the IDs of an account's sessions over the network. Its name has no quotes."""
    condition = f"user = '{account}' AND host LIKE '%:%' AND command <> 'Killed'"  # a rollback can take hours
    rows = query(f"SELECT 'answered'; SELECT id FROM information_schema.processlist WHERE {condition}")
    if not rows:
        sys.exit(f"the server does not list the sessions of {account}. Next: cluster status, then cluster up")
    return rows[1:]


def unlocked_hosts(account: str) -> "list[str]":
    """Return the hosts from which an account of this name can log in over the network."""
    table, is_locked = (
        ("global_priv", "JSON_VALUE(priv, '$.account_locked') IN ('1', 'true')")
        if shutil.which("mariadb")
        else ("user", "account_locked = 'Y'")
    )
    condition = f"user = '{account}' AND host <> 'localhost' AND ({is_locked}) IS NOT TRUE"
    return query(f"SELECT host FROM mysql.{table} WHERE {condition}")


def end_sessions(account: str) -> None:
    """End an account's sessions as soon as it cannot log in again. A delayed replica gets the lock later."""
    deadline = time.monotonic() + LOCK_SECONDS
    while "%" in unlocked_hosts(account) and time.monotonic() < deadline:
        time.sleep(0.5)
    for session in sessions_of(account):
        query(f"KILL CONNECTION {session}")
    if sessions_of(account):
        sys.exit(f"{account} still has sessions; its lock may not have arrived here. Next: cluster up")


def main() -> None:
    """Print what happens, for the module run_program. Sessions stay if the user has an account of that name."""
    step, *accounts = sys.argv[1:]
    if step == "look" and not query("SELECT 1"):  # `cluster plan` before the server runs
        accounts = []
    connected = [name for name in accounts if sessions_of(name) and set(unlocked_hosts(name)) <= {"%"}]
    for account in connected if step == "end" else ():
        end_sessions(account)
    print(json.dumps({"actions": [f"end the sessions of {account}" for account in connected], "diff": ""}))
