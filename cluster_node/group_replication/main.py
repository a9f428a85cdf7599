"""Keep this node's MySQL server in its group.

Usage: group-member AUTHORITY ADDRESS...

AUTHORITY is the file of the certificate authority, and the addresses are those of all members.

If the server is outside its group and another member reports that the group works, the server joins. The program
bootstraps the group only if this server was its only member, so it never creates a second group.
"""

import subprocess
import sys
import time
from collections.abc import Sequence

import pymysql

from cluster_node.group_replication.connection import connect, members
from cluster_node.group_replication.login_check import LoginCheck
from cluster_node.group_replication.membership import Account, allow_clients, find_group, join, leave
from cluster_node.group_replication.stuck_commits import StuckCommits
from cluster_node.mysql.group import ONLINE, RECOVERING, own_state

CHECK_SECONDS, LONGEST_PAUSE = 1.0, 15.0  # seconds between checks; the pause grows after errors
# The server stores the credentials of its recovery channel (MySQL's manual, "Replication Metadata Repositories").
# The program reads them from there, so it needs no password file.
ACCOUNT = (
    "SELECT User_name AS name, User_password AS password FROM mysql.slave_master_info"
    " WHERE Channel_name = 'group_replication_recovery'"
)


def main() -> None:
    """Check the server in an endless loop, and print each change."""
    authority, *addresses = sys.argv[1:]
    printed, pause, commits, login = "", CHECK_SECONDS, StuckCommits(), LoginCheck()
    while True:
        try:
            message = check(addresses, authority, commits)
            pause = CHECK_SECONDS
            login.reset()
        except (pymysql.MySQLError, OSError, subprocess.SubprocessError) as error:
            now = time.monotonic()
            login.record_failure(error, now)
            message = login.kill_if_overdue(now) or f"cannot check the server: {error}"
            pause = min(LONGEST_PAUSE, 2 * pause)
        if message and message != printed:
            print(message, flush=True)
            printed = message
        time.sleep(pause)


def check(addresses: Sequence[str], authority: str, commits: StuckCommits) -> str:
    """Check the server once, and make it leave or join the group if necessary. Return a message, or ""."""
    with connect() as server:
        group = members(server)
        state = own_state(group)
        is_member = state in (ONLINE, RECOVERING)
        stuck = commits.update(server) if is_member else 0
        if is_member and not stuck:
            return allow_clients(server) if state == ONLINE else ""
        accounts = server.rows(ACCOUNT)
        if not accounts or server.value("SELECT @@group_replication_bootstrap_group"):
            return ""
    account: Account = accounts[0]["name"], accounts[0]["password"]
    if stuck:
        alone = len(group) == 1
        return f"{leave(alone, addresses, account, authority)}: {stuck} commits waited for each other"
    if why := find_group(addresses, account, authority):
        return f"no member is in a working group: {why}"
    return join(state, addresses, account, authority)
