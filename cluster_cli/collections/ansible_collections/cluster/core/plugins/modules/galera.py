#!/usr/bin/python
"""Inspect, start and stop the server of one Galera node."""

import json
import os
import re
import shutil
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.galera_data import (
    DATA,
    data_megabytes,
    has_orphaned_tables,
    restore_data,
    set_aside,
)
from ansible_collections.cluster.core.plugins.module_utils.systemctl import WITHOUT_SYSV, unit_log, unit_state

DOCUMENTATION = r"""
module: galera
short_description: Start a Galera node as a member of its group
description:
  - If the group is running, stopped nodes join it one at a time.
  - In a new group without data, each node starts while the previous one still receives its copy.
  - If the group is down, the node with the highest seqno starts the group, but only if every node responded. The
    action plugin of the same name compares the nodes.
  - Running members are not changed. A server that left the group because its data was inconsistent is restarted,
    and receives a full copy of the data.
options:
  members: {description: 'The data nodes, in a fixed order.', type: list, elements: str, required: true}
  name: {description: Name of the group., type: str, required: true}
  timeout: {description: Time limit in seconds for a joining node to synchronize., type: int, default: 86400}
  lost_nodes:
    description:
      - Nodes that an operator declared permanently lost. The group starts without their data.
    type: list
    elements: str
    default: []
  domain:
    description:
      - The GTID domain of the group. If it is set, the node that starts the group continues to number
        transactions from the last GTID in that domain.
    type: int
  step:
    description: The step to run. Set by the action plugin.
    type: str
    choices: [look, begin, join, wait, stop, kill, disable_galera]
    default: look
  aside: {description: Rename the data directory before the node joins., type: bool, default: false}
  until_accepted:
    description: Return as soon as a state transfer to this node runs. Set by the action plugin.
    type: bool
    default: false
  back: {description: 'For C(step=kill), the path of a renamed data directory to restore.', type: str, default: ''}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Start the node as a member of its group
  cluster.core.galera:
    name: shop-main
    members: [db1, db2, db3]
"""

RETURN = r"""
look: {description: State of the node., type: dict, returned: when the server is not started}
joined: {description: Whether the node is synchronized., type: bool, returned: after a start}
receiving: {description: Whether a state transfer is running., type: bool, returned: after a start}
megabytes: {description: Size of the data directory., type: int, returned: after a start}
aside: {description: Path of the renamed old data; empty if there is none., type: str, returned: after a start}
"""

STEPS = ["look", "begin", "join", "wait", "stop", "kill", "disable_galera"]
UNIT = "mariadb"
CLIENT = ["mariadb", "--no-defaults", "--skip-ssl", "--connect-timeout=3"]
MAX_RESTARTS = 3  # joining fails after systemd has restarted the server this many times
STATE_PROGRAM = "/usr/local/lib/cluster/galera-look"
NUMBERING_PROGRAM = "/usr/local/lib/cluster/galera-numbering"
PENDING_NUMBERING = Path("/run/cluster-galera-unnumbered")  # arguments for NUMBERING_PROGRAM; deleted on success
STATE_FILE = f"{DATA}/grastate.dat"
VIEW_FILE = f"{DATA}/gvwstate.dat"  # lists the last known members; a starting server waits for them
GALERA_OFF = "/etc/mysql/mariadb.conf.d/99-apart.cnf"  # if this file exists, the server starts without Galera
SYNCED = "4"
LOGIN_ERRORS = re.compile(r"ERROR (1045|1698|2026) ")  # access denied or TLS error; a retry would fail, too
ERRORS = re.compile(r"\[ERROR\]|\bfailed\b.*SST")
GROUP_PORT = f":{4567:04X}"
POLL_SECONDS = 0.5


class Node:
    """The MariaDB server of this node."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.old_data_path = ""

    def status(self) -> dict[str, str]:
        """Return the wsrep status variables, empty if the server does not respond. Fail if it denies access."""
        rc, out, err = self.module.run_command([*CLIENT, "-BNe", "SHOW STATUS LIKE 'wsrep%'"])
        if LOGIN_ERRORS.search(err):
            self.module.fail_json(msg=f"MariaDB denies root access over its socket: {err.strip()}")
        return dict(line.split("\t", 1) for line in out.splitlines() if "\t" in line) if rc == 0 else {}

    def active_state(self) -> str:
        """Return the state of the unit, as `systemctl is-active` prints it."""
        return unit_state(self.module, UNIT, "ActiveState")["ActiveState"]

    def read_state(self) -> dict[str, Any]:
        """Return the state of the node. In check mode, STATE_PROGRAM might not be installed yet."""
        if self.module.check_mode and not os.path.exists(STATE_PROGRAM):
            return {"running": False}
        rc, out, err = self.module.run_command(["python3", "-I", STATE_PROGRAM])
        if rc != 0:
            self.module.fail_json(msg=f"cannot read the state of this node: {err.strip()}")
        state = json.loads(out)
        if state["status"] == "Primary" and self.is_last_of_another_group():
            state |= {"status": "", "alone": True}  # the server must be restarted with this group's configuration
        if state["status"] == "Primary" and not self.module.check_mode:
            self.continue_gtid_numbering()  # in case the run that started the group was interrupted
        return state

    def is_last_of_another_group(self) -> bool:
        """Return whether the server is the only member of a group whose name differs from the option `name`.

        Fail if the server is in such a group together with other members.
        """
        rc, out, _ = self.module.run_command([*CLIENT, "-BNe", "SELECT @@wsrep_cluster_name"])
        if rc != 0 or out.strip() == self.module.params["name"]:
            return False
        if (size := self.status().get("wsrep_cluster_size")) != "1":
            self.module.fail_json(
                msg=f"the server is one of {size} members of the Galera group {out.strip()}, and was not "
                "restarted. Stop the other members, then run `cluster up` again"
            )
        return True

    def start(self, bootstrap: bool) -> bool:
        """Start the server. Return whether it synchronizes with the group before the timeout.

        With `bootstrap`, the server starts a new group instead of joining one.
        """
        if os.path.exists(GALERA_OFF):
            os.unlink(GALERA_OFF)
        if self.module.params["aside"] or (not bootstrap and has_orphaned_tables()):
            self.old_data_path = set_aside()
        self.create_data_directory(initialize=bootstrap)
        self.module.run_command(["systemctl", "enable", UNIT], environ_update=WITHOUT_SYSV)
        self.module.run_command(["systemctl", "reset-failed", UNIT])
        PENDING_NUMBERING.unlink(missing_ok=True)
        if bootstrap:
            self.allow_bootstrap()
            if (domain := self.module.params["domain"]) is not None:
                gap = " --gap" if self.module.params["lost_nodes"] else ""
                PENDING_NUMBERING.write_text(f"{domain} --first{gap}", encoding="ascii")
        command = ["galera_new_cluster"] if bootstrap else ["systemctl", "start", "--no-block", UNIT]
        rc, out, err = self.module.run_command(command)
        if rc != 0:
            self.fail(f"{' '.join(command)} failed: {(err or out).strip()}")
        self.continue_gtid_numbering()
        return self.wait()

    def continue_gtid_numbering(self) -> None:
        """If this node has just started the group, make it continue the group's GTID numbering.

        This node and the nodes that join later then give each transaction the same GTID.
        """
        if not PENDING_NUMBERING.exists():
            return
        options = PENDING_NUMBERING.read_text(encoding="ascii").split()
        rc, _, err = self.module.run_command(["timeout", "120", "python3", "-I", NUMBERING_PROGRAM, *options])
        if rc != 0:
            self.fail(f"the server started the group, but cannot continue its GTIDs: {err.strip()[-600:]}")
        PENDING_NUMBERING.unlink()

    def wait(self) -> bool:
        """Wait until the server is synchronized. Return False if `timeout` or `until_accepted` ends the wait."""
        deadline = time.monotonic() + self.module.params["timeout"]
        while time.monotonic() < deadline:
            if self.status().get("wsrep_local_state") == SYNCED:
                return True
            if self.active_state() in ("failed", "inactive"):
                self.fail("the server stopped while it joined the group")
            if (count := self.restart_count()) >= MAX_RESTARTS:
                self.fail(f"the server stopped {count} times while it joined the group")
            if self.module.params["until_accepted"] and self.is_receiving():
                break
            time.sleep(POLL_SECONDS)
        return False

    def restart_count(self) -> int:
        """Return how often systemd restarted the server automatically since it was last started."""
        return unit_state(self.module, UNIT, "Service.NRestarts")["NRestarts"] or 0

    def is_receiving(self) -> bool:
        """Return whether a state transfer to this node is running. If so, the group has accepted the node."""
        return self.module.run_command(["pgrep", "--full", "wsrep_sst_mariabackup"])[0] == 0

    def allow_bootstrap(self) -> None:
        """Allow this node to start a new group. The action plugin has already compared all nodes."""
        if os.path.exists(VIEW_FILE):
            os.unlink(VIEW_FILE)
        if os.path.exists(STATE_FILE):
            with open(
                STATE_FILE, "r+", encoding="utf-8"
            ) as handle:  # not truncated, so a crash cannot leave it empty
                text = handle.read()
                handle.seek(0)
                handle.write(re.sub(r"(safe_to_bootstrap: *)\d", r"\g<1>1", text))

    def create_data_directory(self, initialize: bool) -> None:
        """Create the data directory if it does not exist. With `initialize`, also create the system tables."""
        if not os.path.isdir(DATA):
            os.mkdir(DATA, 0o755)
            shutil.chown(DATA, "mysql", "mysql")
        if initialize and not os.path.isdir(os.path.join(DATA, "mysql")):
            command = ["mariadb-install-db", "--user=mysql", "--skip-test-db"]
            rc, out, err = self.module.run_command([*command, "--auth-root-authentication-method=socket"])
            if rc != 0:
                self.module.fail_json(msg=f"cannot create the data directory: {(err or out).strip()[-600:]}")

    def stop(self) -> None:
        """Stop a server that runs without a group.

        SHUTDOWN is sent first, because flushing the data can exceed systemd's stop timeout.
        """
        rc, _, _ = self.module.run_command([*CLIENT, "-e", "SHUTDOWN"])
        while rc == 0 and self.active_state() in ("active", "deactivating"):
            time.sleep(POLL_SECONDS)
        rc, out, err = self.module.run_command(["systemctl", "stop", UNIT])
        if rc != 0:
            self.fail(f"cannot stop the server: {(err or out).strip()}")

    def kill(self) -> None:
        """Kill a server that is waiting for its group. Such a server accepts no commands.

        A server that is still in crash recovery is not killed. This method waits for the recovery to finish, and
        then stops the server.
        """
        deadline = time.monotonic() + self.module.params["timeout"]
        while (
            self.active_state() == "activating"
            and not is_group_port_open()
            and self.restart_count() < MAX_RESTARTS
        ):
            if time.monotonic() > deadline:
                self.fail("the server is still starting")
            time.sleep(POLL_SECONDS)
        if self.active_state() == "active" and not is_group_port_open():
            self.stop()
        else:
            for command in (["kill", "--signal=KILL", UNIT], ["stop", UNIT], ["reset-failed", UNIT]):
                self.module.run_command(["systemctl", *command])
        if old_data_path := self.module.params["back"]:
            restore_data(old_data_path)

    def disable_galera(self) -> None:
        """Turn Galera off for all later starts of the server, so that a state transfer cannot replace its data."""
        if os.path.exists(VIEW_FILE):
            os.unlink(VIEW_FILE)  # otherwise the split-brain check (galera-second-group) could block the start
        with open(GALERA_OFF, "w", encoding="utf-8") as handle:
            handle.write("# Written by cluster. This server has databases that its group does not have.\n")
            handle.write("[mariadbd]\nwsrep_on = OFF\n")

    def fail(self, reason: str) -> None:
        """Fail with the errors from the server's journal. If the server logged none, use those of its unit."""
        rc, out, err = self.module.run_command(["journalctl", "-u", UNIT, "-n", "400", "--no-pager", "-o", "cat"])
        lines = out.strip().splitlines()
        errors = "\n".join([line for line in lines if ERRORS.search(line)][-8:]) or unit_log(self.module, UNIT)
        note = f"; the old data is in {self.old_data_path}" if self.old_data_path else ""
        if os.path.isdir(DATA) and os.stat(DATA).st_uid == 0:
            note += f"; {DATA} belongs to root, so the server cannot use it. Is its disk mounted?"
        self.module.fail_json(msg=f"{reason}{note}", journal=errors, aside=self.old_data_path)


def is_group_port_open() -> bool:
    """Return whether a server listens on the port of the group (proc_pid_net(5): 0A is LISTEN)."""
    with open("/proc/net/tcp", encoding="ascii") as handle:
        rows = [line.split() for line in handle]
    return any(row[1].endswith(GROUP_PORT) and row[3] == "0A" for row in rows)


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "members": {"type": "list", "elements": "str", "required": True},
            "name": {"type": "str", "required": True},
            "timeout": {"type": "int", "default": 86400},
            "lost_nodes": {"type": "list", "elements": "str", "default": []},
            "domain": {"type": "int"},
            "step": {"type": "str", "choices": STEPS, "default": "look"},
            "aside": {"type": "bool", "default": False},
            "until_accepted": {"type": "bool", "default": False},
            "back": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    node, step = Node(module), module.params["step"]
    if step == "look" or module.check_mode:
        module.exit_json(changed=False, look=node.read_state())
    if step in ("stop", "kill", "disable_galera"):
        getattr(node, step)()
        module.exit_json(changed=True, look=node.read_state())
    joined = node.wait() if step == "wait" else node.start(bootstrap=step == "begin")
    facts = {
        "joined": joined,
        "receiving": node.is_receiving(),
        "megabytes": data_megabytes(),
        "aside": node.old_data_path,
    }
    module.exit_json(changed=True, **facts)


if __name__ == "__main__":
    main()
