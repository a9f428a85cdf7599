#!/usr/bin/python
"""Inspect one node of a MySQL group, and let it start or join its group."""

import json
import os
import shutil
import tempfile
import time
import uuid
from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.mysql_server import Server, quote_string
from ansible_collections.cluster.core.plugins.module_utils.recovery_account import RecoveryAccount
from ansible_collections.cluster.core.plugins.module_utils.systemctl import (
    START_PROPERTY,
    start_time,
    unit_log,
    unit_state,
)

DOCUMENTATION = r"""
module: group_replication
short_description: Start a MySQL node as a member of its group
description:
  - If the group is running, the nodes that are not members join it.
  - If the group is down, it is started by a node that has every transaction that any other node has. This happens
    only if every node responded. The action plugin of the same name compares the nodes.
  - A stopped server is started. A server with an outdated configuration is restarted, but only if it is in no
    group. Members of the group keep running.
  - The systemd unit named in C(join) makes the node join the group, now and after each start of the server.
    This module waits for that unit.
  - Passwords are passed to the client over standard input.
options:
  members: {description: 'The data nodes, in a fixed order.', type: list, elements: str, required: true}
  name: {description: Name of the group., type: str, required: true}
  group: {description: The UUID in the GTIDs of the group., type: str, required: true}
  account: {description: The account that nodes use for recovery., type: str, required: true}
  passwords:
    description: The valid passwords of the account. Nodes use the first one.
    type: list
    elements: str
    required: true
  seeds:
    description: The value of C(group_replication_group_seeds). If given, it is set on the running server.
    type: str
  config: {description: Configuration files of the server., type: list, elements: path, default: []}
  join: {description: The systemd unit that joins the group., type: str, default: cluster-group-join}
  timeout: {description: Time limit in seconds for a joining node to synchronize., type: int, default: 3600}
  step:
    description: The step to run. Set by the action plugin.
    type: str
    choices: [look, begin, join]
    default: look
  site:
    description: Name of this site, if the database has two sites. If set, the group's primary stays read-only.
    type: str
    default: ''
  copy: {description: Make an empty node clone the data of another node., type: bool, default: false}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Start the node as a member of its group
  cluster.core.group_replication:
    name: shop-main
    group: 6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de
    members: [db1, db2, db3]
    account: cluster_replication
    passwords: "{{ lookup('cluster.core.secret', 'database_main.cluster_replication', valid=true) }}"
"""

RETURN = r"""
look: {description: State of the node., type: dict, returned: always}
without_health_check:
  description: The nodes whose health check is not set up yet. Load balancers send no writes to these nodes.
  type: list
  returned: on success
"""

UNIT, DATA = "mysql", "/var/lib/mysql"
SYSTEM_SCHEMAS = ("information_schema", "mysql", "performance_schema", "sys")
RESTORE_HINT = "continue or cancel it with `cluster restore` (`cluster status` shows the command)"
POLL_SECONDS = 0.5
MEMBER_STATES = ("ONLINE", "RECOVERING")
MEMBERS_QUERY = """SELECT member_id = @@server_uuid, member_state, member_role
  FROM performance_schema.replication_group_members"""
TRANSACTIONS_QUERY = """SELECT @@GLOBAL.gtid_executed;
SELECT received_transaction_set FROM performance_schema.replication_connection_status
  WHERE channel_name = 'group_replication_applier'"""
READ_ONLY_QUERY = """SELECT @@GLOBAL.super_read_only;
SELECT enabled FROM mysql.replication_group_member_actions
  WHERE name = 'mysql_disable_super_read_only_if_primary'"""
HEALTH_CHECK_LINK = "/etc/systemd/system/multi-user.target.wants/cluster-doorbell.service"
SITE_SETTINGS = "/etc/cluster/sites.json"
ANY_TABLE_QUERY = f"SELECT 1 FROM information_schema.tables WHERE table_schema NOT IN {SYSTEM_SCHEMAS} LIMIT 1"
KEEP_READ_ONLY = """SET GLOBAL super_read_only = OFF;
SELECT group_replication_disable_member_action(
  'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION');
SET GLOBAL super_read_only = ON"""
# The package's postinst script runs these statements in a new data directory.
INIT_STATEMENTS = """USE mysql;
INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';
ALTER USER 'root'@'localhost' IDENTIFIED WITH 'auth_socket';
"""


class Node:
    """The MySQL server of this node."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module, self.params, self.server = module, module.params, Server(module)
        self.changed = False

    def systemctl(self, *command: str) -> str:
        """Run systemctl and return its output."""
        return self.module.run_command(["systemctl", *command])[1].strip()

    def read_state(self) -> dict[str, Any]:
        """Return the state of the node. Start the server if it is stopped, except in check mode."""
        if not self.module.check_mode:
            self.ensure_running()
        rows = self.server.try_query(MEMBERS_QUERY)
        if rows is None:
            return {"state": "", "members": [], "has": "", "new": not os.path.isdir(f"{DATA}/mysql")}
        state = next((row[1] for row in rows if row[0] == "1"), "OFFLINE")
        gtids = self.transactions()
        foreign = state not in MEMBER_STATES and self.has_foreign_data(gtids)
        members = [(is_local == "1", state, role) for is_local, state, role in rows]
        state_and_data = {"state": state, "members": members, "has": gtids}
        return {**state_and_data, "new": self.is_new(gtids), "foreign": foreign}

    def transactions(self) -> str:
        """Return the GTID set of all transactions that the node executed or received."""
        return ", ".join(row[0].rstrip(",") for row in self.server.query(TRANSACTIONS_QUERY) if row and row[0])

    def is_new(self, gtids: str) -> bool:
        """Return whether the node has no user data and has never been in this group."""
        schemas = {row[0] for row in self.server.query("SHOW DATABASES")}
        return schemas <= set(SYSTEM_SCHEMAS) and not self.was_member(gtids)

    def has_foreign_data(self, gtids: str) -> bool:
        """Return whether the node has user data and has never been in this group."""
        return not self.was_member(gtids) and not self.is_new(gtids)

    def was_member(self, gtids: str) -> bool:
        """Return whether the node was in this group.

        It was if it has transactions of the group. If the database has two sites, data that either site wrote
        also counts.
        """
        return self.params["group"] in gtids or self.has_site_history()

    def has_site_history(self) -> bool:
        """Return whether the database has two sites, and this node's data was written by one of the sites."""
        return bool(self.params["site"] and self.server.query("SHOW TABLES IN mysql LIKE 'cluster\\_site'"))

    def is_managed_by_sites(self) -> bool:
        """Return whether the service of the role `sites` is responsible for making the primary writable.

        The result is false for an existing database that is getting a second site. Such a database must stay
        writable until the role `sites` has run.
        """
        if not self.params["site"]:
            return False
        pairs = []
        if os.path.exists(SITE_SETTINGS):
            with open(SITE_SETTINGS, encoding="utf-8") as file:
                pairs = json.load(file)["pairs"]
        is_installed = any(self.params["site"] in (pair["name"], pair["second"]) for pair in pairs)
        return is_installed or self.has_site_history() or not self.server.query(ANY_TABLE_QUERY)

    def ensure_running(self) -> None:
        """Start the server if it is stopped. Restart it if its configuration changed and it is in no group."""
        if self.systemctl("is-enabled", UNIT) == "masked":
            self.module.fail_json(msg=f"{UNIT} is masked, because a restore is in progress: {RESTORE_HINT}")
        if not os.path.isdir(f"{DATA}/mysql"):
            self.systemctl("stop", UNIT)
            self.initialize()
        active = self.systemctl("is-active", UNIT)
        if active not in ("active", "activating", "reloading"):
            self.systemctl("daemon-reload")
            self.systemctl("reset-failed", UNIT)
            self.control_server("start")
        elif active == "active" and self.is_outdated() and not self.is_member():
            self.systemctl("daemon-reload")
            self.systemctl("stop", self.params["join"])  # otherwise a joining server would take a minute to stop
            if self.has_foreign_data(self.transactions()):
                self.shut_down()
            self.control_server("restart")
            self.systemctl("start", self.params["join"])
        self.wait("the server to respond", lambda: self.server.try_query("SELECT 1") is not None)

    def initialize(self) -> None:
        """Create the system tables in an empty data directory."""
        folder = tempfile.mkdtemp()
        try:
            script = os.path.join(folder, "first.sql")
            with open(script, "w", encoding="utf-8") as handle:
                handle.write(INIT_STATEMENTS)
            for path in (folder, script):
                shutil.chown(path, "mysql", "mysql")
            command = ["mysqld", "--no-defaults", "--initialize-insecure", "--user=mysql", f"--init-file={script}"]
            rc, out, err = self.module.run_command(command)
        finally:
            shutil.rmtree(folder)
        if rc != 0:
            self.module.fail_json(msg=f"cannot create the data directory: {(err or out).strip()[-600:]}")
        self.changed = True

    def shut_down(self) -> None:
        """Shut the server down with SQL, because flushing its data can exceed systemd's stop timeout."""
        self.server.query("SHUTDOWN")
        while self.systemctl("is-active", UNIT) in ("active", "deactivating"):
            time.sleep(POLL_SECONDS)

    def is_outdated(self) -> bool:
        """Return whether the configuration changed after the server began to start."""
        started = start_time(unit_state(self.module, UNIT, START_PROPERTY))
        files = [path for path in self.params["config"] if os.path.exists(path)]
        return max((os.stat(path).st_ctime for path in files), default=0) >= started

    def is_member(self) -> bool:
        """Return whether the node is in a group or is joining one."""
        rows = self.server.try_query(MEMBERS_QUERY) or []
        return any(row[0] == "1" and row[1] in MEMBER_STATES for row in rows)

    def control_server(self, verb: str) -> None:
        """Run a systemctl command for the server. Fail the task on an error."""
        rc, out, err = self.module.run_command(["systemctl", verb, UNIT])
        if rc != 0:
            self.fail(f"systemctl {verb} {UNIT} failed: {(err or out).strip()}")
        self.changed = True

    def ensure_account(self, state: str) -> None:
        """Create the account that nodes use for recovery, and configure this node to use it."""
        self.changed |= RecoveryAccount(self.module, self.server).ensure(is_member=state in MEMBER_STATES)

    def ensure_seeds(self) -> None:
        """Tell the running server which members to contact the next time that it joins the group."""
        seeds = self.params["seeds"]
        if seeds and self.server.query("SELECT @@GLOBAL.group_replication_group_seeds") != [[seeds]]:
            self.changed = True
            if not self.module.check_mode:
                self.server.query(f"SET GLOBAL group_replication_group_seeds = {quote_string(seeds)}")

    def bootstrap(self) -> None:
        """Start the group on this node. The action plugin has already compared all nodes.

        Clients are rejected (offline_mode) until the group is ready, because MySQL 9.7.4 was seen to hang on
        commits during the group's first view change.
        """
        self.leave()
        self.discard_own_transactions()
        self.add_purged_transactions()
        self.ensure_account("OFFLINE")
        if managed_by_sites := self.is_managed_by_sites():
            self.server.query(KEEP_READ_ONLY)
        self.server.query("SET GLOBAL offline_mode = ON; SET GLOBAL group_replication_bootstrap_group = ON")
        try:
            rc, out, err = self.module.run_command(Server.CLIENT, data="START GROUP_REPLICATION")
        finally:
            self.server.query("SET GLOBAL group_replication_bootstrap_group = OFF; SET GLOBAL offline_mode = OFF")
        if rc != 0:
            self.fail(f"cannot start the group: {err.strip()}")
        self.wait("the group to be ready", self.is_primary)
        if managed_by_sites and not self.has_site_history():
            self.server.query("SET GLOBAL super_read_only = OFF")  # root must create the accounts of a new site

    def join(self) -> None:
        """Start the unit that joins the group, and wait until the node is synchronized.

        The unit needs the account, so the account is created first.
        """
        if not self.is_member():
            self.discard_own_transactions()
            if self.params["copy"]:  # valid until the next start of the server
                self.server.query("SET GLOBAL group_replication_clone_threshold = 1")
            self.ensure_account("OFFLINE")
        self.systemctl("restart", self.params["join"])
        self.wait("the node to synchronize", self.is_online)

    def leave(self) -> None:
        """Leave a group that lost its majority."""
        if self.server.query(MEMBERS_QUERY)[0][1:2] != ["OFFLINE"]:
            self.server.query("STOP GROUP_REPLICATION")

    def discard_own_transactions(self) -> None:
        """Delete the GTIDs of a node that has no user data, because the group would otherwise reject the node."""
        gtids = self.transactions()
        if gtids and self.is_new(gtids) and not self.is_member():
            self.server.query("RESET BINARY LOGS AND GTIDS")

    def add_purged_transactions(self) -> None:
        """Make sure that joining nodes also receive the data that existed before the group was created.

        Rows that were written without GTIDs belong to no transaction, so a joining node would seem to lack nothing
        and would never receive them. This method therefore adds dummy GTIDs to `gtid_purged`. A joining node
        cannot fetch those transactions from any binary log, so it receives a full copy of the data instead.
        """
        gtids, data_uuid = (
            self.transactions(),
            str(uuid.uuid5(uuid.UUID(self.params["group"]), "data")),
        )
        if data_uuid not in gtids and self.has_foreign_data(gtids):
            self.server.query(f"SET GLOBAL super_read_only = OFF; SET GLOBAL gtid_purged = '+{data_uuid}:1-2'")

    def is_online(self) -> bool:
        """Return whether the node is a member of its group and is synchronized."""
        rows = self.server.try_query(MEMBERS_QUERY) or []
        return any(row[:2] == ["1", "ONLINE"] for row in rows)

    def is_primary(self) -> bool:
        """Return whether the node accepts writes, or is a primary that is kept read-only on purpose (fenced)."""
        rows = self.server.try_query(MEMBERS_QUERY) or []
        return ["1", "ONLINE", "PRIMARY"] in rows and ["0"] in (self.server.try_query(READ_ONLY_QUERY) or [])

    def wait(self, description: str, condition: Callable[[], bool]) -> None:
        """Wait until the condition is true. Fail if the timeout expires or the server fails."""
        deadline = time.monotonic() + self.params["timeout"]
        while not condition():
            if self.systemctl("is-active", UNIT) == "failed":
                self.fail("the server failed")
            if time.monotonic() > deadline:
                self.fail(f"timeout after {self.params['timeout']} s while waiting for {description}")
            time.sleep(POLL_SECONDS)

    def fail(self, reason: str) -> None:
        """Fail with the logs of the server and of the unit that joins the group."""
        log = "\n".join(unit_log(self.module, unit) for unit in (UNIT, self.params["join"]))
        self.module.fail_json(msg=reason, journal=log.strip())


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "members": {"type": "list", "elements": "str", "required": True},
            "name": {"type": "str", "required": True},
            "group": {"type": "str", "required": True},
            "account": {"type": "str", "required": True},
            "passwords": {"type": "list", "elements": "str", "required": True, "no_log": True},
            "seeds": {"type": "str"},
            "config": {"type": "list", "elements": "path", "default": []},
            "join": {"type": "str", "default": "cluster-group-join"},
            "timeout": {"type": "int", "default": 3600},
            "step": {"type": "str", "choices": ["look", "begin", "join"], "default": "look"},
            "site": {"type": "str", "default": ""},
            "copy": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    node, step = Node(module), module.params["step"]
    state = node.read_state() | {"has_health_check": os.path.lexists(HEALTH_CHECK_LINK)}
    if step == "look" or module.check_mode:
        if state["state"] == "ONLINE":
            node.ensure_account(state["state"])
            node.ensure_seeds()
        module.exit_json(changed=node.changed, look=state)
    if step == "begin":
        node.bootstrap()
    else:
        node.join()
    node.ensure_seeds()
    module.exit_json(changed=True, look=node.read_state())


if __name__ == "__main__":
    main()
