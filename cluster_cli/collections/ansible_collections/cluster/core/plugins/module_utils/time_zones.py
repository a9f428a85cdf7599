"""The time zone tables of a database server. If they are empty, CONVERT_TZ returns NULL."""

import time

from ansible_collections.cluster.core.plugins.module_utils.running_settings import Server

FOLDER = "/usr/share/zoneinfo"
PROGRAMS = {"mariadb": "mariadb-tzinfo-to-sql", "mysql": "mysql_tzinfo_to_sql"}  # by client program
UNUSED_PREFIXES = ("'posix/", "'right/")  # copies of the other zones, and variants of them with leap seconds
# Turns off replication for the session. Each MariaDB node must fill its own time zone tables, because Galera
# replicates only InnoDB tables. MySQL does replicate the time zone tables, so it does not need this.
ONLY_THIS_NODE = "SET SESSION sql_log_bin = OFF, wsrep_on = OFF;\n"
# Whether the server is read-only, or would wait forever for a replica to acknowledge the statements.
CANNOT_WRITE = """SELECT @@GLOBAL.super_read_only OR EXISTS (
SELECT 1 FROM performance_schema.global_variables AS waits
JOIN performance_schema.global_status AS replicas ON waits.variable_name = 'rpl_semi_sync_source_enabled'
AND replicas.variable_name = 'Rpl_semi_sync_source_clients'
WHERE waits.variable_value = 'ON' AND replicas.variable_value = '0')"""
REPLICA_SECONDS = 10


class TimeZones:
    """The time zone tables of a running server, and the server's default time zone."""

    def __init__(self, server: Server, zone: str) -> None:
        self.server, self.zone = server, zone
        self.engine = server.params["client"][0]  # the client program is called mariadb or mysql

    def should_fill(self) -> bool:
        """Return whether the tables are empty, and this node can fill them now."""
        if self.server.query("SELECT COUNT(*) FROM mysql.time_zone_name") != (True, "0"):
            return False
        return self.engine == "mariadb" or self.server.query(CANNOT_WRITE) == (True, "0")

    def fill(self) -> bool:
        """Fill the tables if they are empty, and set the time zone. Return whether this call filled them."""
        empty = self.should_fill()
        if empty:
            run = self.server.module.run_command
            fail = self.server.module.fail_json
            rc, sql, err = run([PROGRAMS[self.engine], FOLDER])
            if rc != 0 or not sql:
                fail(msg=f"cannot read the time zones in {FOLDER}: {err.strip()[-300:]}")
            sql = (ONLY_THIS_NODE if self.engine == "mariadb" else "") + "USE mysql;\n" + remove_unused_zones(sql)
            rc, out, err = run(self.server.params["client"], data=sql)
            if rc != 0:
                fail(msg=f"the server rejected the time zones: {err.strip()[-300:]}")
        if self.zone:
            self.set_zone()
        return empty

    def set_zone(self) -> None:
        """Set the time zone of the running server.

        On a replica, this fails until the tables have been replicated, so it is retried for REPLICA_SECONDS. If it
        still fails, the server gets the time zone from its configuration file at the next start.
        """
        deadline = time.monotonic() + REPLICA_SECONDS
        while not self.server.query(f"SET GLOBAL time_zone = '{self.zone}'")[0] and time.monotonic() < deadline:
            time.sleep(0.5)


def remove_unused_zones(sql: str) -> str:
    """Return the statements without unused zones.

    Each zone begins with an INSERT into `time_zone`. The zone's name follows in an INSERT into `time_zone_name`,
    so the zone's statements are buffered until its name is known.
    """
    kept, zone, unused = [], [], False
    for statement in sql.split(";\n"):
        if statement.startswith("INSERT INTO time_zone ("):
            zone, unused = [statement], False
        elif zone:
            zone.append(statement)
            if statement.startswith("INSERT INTO time_zone_name "):
                unused = any(prefix in statement for prefix in UNUSED_PREFIXES)
                kept += [] if unused else zone
                zone = []
        elif not (unused and statement.startswith("INSERT INTO time_zone_")):
            kept.append(statement)
    return ";\n".join(kept)
