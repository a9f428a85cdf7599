"""Keep this node's MySQL server in its group.

Usage: group-member CA_FILE ADDRESS...

CA_FILE holds the certificate of the CA. The remaining arguments are the addresses of all members.

If this server is outside its group and another member reports a healthy group, the program makes this server
join. If this server's commits are stuck, the program makes it leave the group and join again. If this server was
the only member, the program bootstraps the group again instead. It never bootstraps in any other case, because
that could create a second group.
"""

import subprocess
import sys
import time
from collections.abc import Sequence

import pymysql

from cluster_node.base.watchdog import Watchdog
from cluster_node.group_replication.connection import connect, list_members
from cluster_node.group_replication.login_check import LoginCheck
from cluster_node.group_replication.membership import Account, allow_clients, explain_missing_group, join, leave
from cluster_node.group_replication.stuck_commits import StuckCommits
from cluster_node.mysql.group import ONLINE, RECOVERING, own_state

CHECK_INTERVAL, MAX_PAUSE = 1.0, 15.0  # the pause between checks grows after errors, up to the maximum
# To log in to the other members, this program uses the account of the server's recovery channel. The server stores
# that account's credentials (MySQL's manual, "Replication Metadata Repositories"), so no password file is needed.
ACCOUNT_QUERY = (
    "SELECT User_name AS name, User_password AS password FROM mysql.slave_master_info"
    " WHERE Channel_name = 'group_replication_recovery'"
)


def main() -> None:
    """Check the server in an endless loop, and print each message that differs from the previous message."""
    ca_file, *addresses = sys.argv[1:]
    last_message, pause, commits, login = "", CHECK_INTERVAL, StuckCommits(), LoginCheck()
    watchdog = Watchdog()
    while True:
        watchdog.notify()
        try:
            message = check(addresses, ca_file, commits)
            pause = CHECK_INTERVAL
            login.reset()
        except (pymysql.MySQLError, OSError, subprocess.SubprocessError) as error:
            now = time.monotonic()
            login.record_failure(error, now)
            message = login.kill_if_overdue(now) or f"cannot check the server: {error}"
            pause = min(MAX_PAUSE, 2 * pause)
        if message and message != last_message:
            print(message, flush=True)
            last_message = message
        time.sleep(pause)


def check(addresses: Sequence[str], ca_file: str, commits: StuckCommits) -> str:
    """Check the server once, and make it leave or join the group if necessary. Return a message, or ""."""
    with connect() as server:
        group = list_members(server)
        state = own_state(group)
        is_member = state in (ONLINE, RECOVERING)
        stuck_count = commits.update(server) if is_member else 0
        if is_member and not stuck_count:
            return allow_clients(server) if state == ONLINE else ""
        accounts = server.rows(ACCOUNT_QUERY)
        if not accounts or server.value("SELECT @@group_replication_bootstrap_group"):
            return ""
    account: Account = accounts[0]["name"], accounts[0]["password"]
    if stuck_count:
        alone = len(group) == 1
        return f"{leave(alone, addresses, account, ca_file)}: {stuck_count} commits waited for each other"
    if reason := explain_missing_group(addresses, account, ca_file):
        return f"no member is in a healthy group: {reason}"
    return join(state, addresses, account, ca_file)
