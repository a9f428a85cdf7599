"""Start MariaDB on restored data."""

import os
import re
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.backup_source.exchange import service
from cluster_node.backup_source.exchange.engine import Engine, Result
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb import gtid

# The format in which Galera writes grastate.dat at shutdown (Galera's documentation, "Node Provisioning").
GRASTATE_TEMPLATE = """# GALERA saved state
version: 2.1
uuid:    {}
seqno:   {}
safe_to_bootstrap: 0
"""


class MariaDB(Engine):
    """The restore steps that are specific to MariaDB."""

    unit = "mariadb"
    client = ("mariadb", "--no-defaults", "--skip-ssl", "--connect-timeout=3", "-BN", "--raw")
    version_command = ("mariadbd", "--version")
    mode = 0o755
    aside, aside_mode = "cluster-aside", 0o755
    never_moved = frozenset({aside, "lost+found"})

    def position_files(self, position: Mapping[str, Any]) -> dict[str, str]:
        """See the base class.

        A server that has no binary logs reads its GTID history from the file binlog.state (do_binlog_recovery in
        sql/log.cc). The server uses the last GTID of each domain as its position. A Galera node reads its position
        in the group from grastate.dat.
        """
        files = (
            {"binlog.state": "".join(f"{last_gtid}\n" for last_gtid in position["history"])}
            if position["history"]
            else {}
        )
        if position["group"]:
            files["grastate.dat"] = GRASTATE_TEMPLATE.format(position["group"], position["seqno"])
        return files

    def start_as_first(self, *arguments: str) -> Result:
        """See the base class. The arguments are a sequence number and a GTID domain.

        New GTIDs in that domain continue after that sequence number. With Galera, the server starts a group with
        a new id. Nodes that still have the previous group's data therefore need a full state transfer to join.
        """
        sequence, domain = map(int, arguments)
        is_galera = bool(self.read_option("wsrep_on"))
        if not self.is_running():
            service.allow_start(self.unit)
            if is_galera:
                self.allow_bootstrap()
            command = ["galera_new_cluster"] if is_galera else ["systemctl", "start", self.unit]
            service.start(self.unit, command)
        service.wait_until_ready(self.unit, self.sql)
        if self.last_sequence(domain) < sequence:
            self.sql(galera_sequence_sql(sequence) if is_galera else self.continue_sequence_sql(sequence, domain))
        if (last := self.last_sequence(domain)) < sequence:
            raise RefusedError(
                f"the server's last GTID sequence number is {last}, but must be at least {sequence}"
            )
        return {"position": self.sql("SELECT @@gtid_binlog_pos")}

    def allow_bootstrap(self) -> None:
        """Allow Galera to bootstrap here, even if an interrupted run left Galera state files on this node."""
        with suppress(FileNotFoundError):
            os.unlink(os.path.join(self.data, "gvwstate.dat"))
        path = os.path.join(self.data, "grastate.dat")
        if os.path.exists(path):
            with open(path, "r+", encoding="utf-8") as file:  # not truncated, so a crash cannot leave it empty
                text = file.read()
                file.seek(0)
                file.write(re.sub(r"(safe_to_bootstrap: *)\d", r"\g<1>1", text))

    def continue_sequence_sql(self, sequence: int, domain: int) -> str:
        """Return statements that make the server continue its GTIDs after `sequence`."""
        position = f"{domain}-{self.sql('SELECT @@server_id')}-{sequence}"
        return (
            "STOP SLAVE; RESET SLAVE ALL; RESET MASTER;"
            f"SET GLOBAL gtid_binlog_state = '{position}'; SET GLOBAL gtid_slave_pos = '{position}'"
        )

    def last_sequence(self, domain: int) -> int:
        """Return the last GTID sequence number of a domain in the binary log, or 0 if there is none."""
        return gtid.last_sequences(self.sql("SELECT @@gtid_binlog_pos")).get(domain, 0)

    def reserve_gtids(self) -> Result:
        """Refuse this step, which only MySQL needs. MariaDB always continues numbering after its last GTID."""
        raise RefusedError("this step is for MySQL only")

    def prepare_to_join(self) -> Result:
        """Refuse this step. MariaDB instead reads its position from the files that `position_files` returns."""
        raise RefusedError("this step is for MySQL only")

    def read_option(self, name: str) -> str:
        """Return a setting from the server's configuration, or "" if it is not set."""
        args = ["my_print_defaults", "mysqld", "mariadbd"]
        lines = subprocess.run(
            args, capture_output=True, text=True, errors="replace", check=False
        ).stdout.splitlines()
        options = [line[2:].partition("=") for line in lines]
        return next((value for key, _, value in reversed(options) if key.replace("-", "_") == name), "")


def galera_sequence_sql(sequence: int) -> str:
    """Return statements that write a transaction with this GTID sequence number to a Galera group."""
    return (
        f"SET SESSION wsrep_gtid_seq_no = {sequence}; CREATE SCHEMA cluster_restored; DROP SCHEMA cluster_restored"
    )
