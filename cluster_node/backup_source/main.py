"""Send backups ("copies") of this node's database to backup nodes.

  GET /state[?after=GTID]   the node's role, health and position; with `after`, the key `reaches_back` says
                            whether the binary logs have all changes after that position
  GET /copy?run=ID          a copy, in the engine's stream format; with since=LSN, only the changes since that LSN;
                            with rate=NUMBER, at most that many MB per second
  GET /made?run=ID          the result of the copy with that id: whether it is complete, and its position
  GET /binlogs?after=GTID   a tar archive of the binary logs after a position
  GET /digests              the digest of every table, all taken at the same position

The program cannot read or write the backup repository.
"""

import sys
from collections.abc import Mapping

import pymysql

from cluster_node.backup_source import binlogs, copies, mysql_clone, table_digests
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.engines import ENGINES
from cluster_node.backup_source.errors import RequestError
from cluster_node.backup_source.state import node_state
from cluster_node.base.copy_server import RequestHandler, serve
from cluster_node.base.files import read_json

SETTINGS_FILE = "/etc/cluster/backup-source.json"


class DatabaseHandler(RequestHandler):
    """The handler of a request for the database's state or data."""

    server_version = "backup-source"

    @property
    def engine(self) -> Engine:
        """The engine of this node's database."""
        return ENGINES[self.settings["engine"]]

    def respond(self, path: str, parameters: Mapping[str, str]) -> None:
        """Respond to a backup node's request."""
        routes = {"/state": self.send_state, "/copy": self.send_copy, "/made": self.send_copy_result,
                  "/binlogs": self.send_binlogs, "/digests": self.send_digests}  # fmt: skip
        try:
            if path not in routes:
                self.send_json(404, {"why": f"{path} does not exist"})
            else:
                routes[path](parameters)
        except RequestError as error:
            self.send_json(error.code, {"why": str(error)})
        except pymysql.MySQLError as error:
            self.send_json(503, {"why": f"the database server reports an error: {error}"})

    def send_state(self, parameters: Mapping[str, str]) -> None:
        """Send the state of this node."""
        report = node_state(self.engine, self.settings)
        if after := parameters.get("after"):
            report["reaches_back"] = binlogs.has_all_changes_after(self.engine, after)
        self.send_json(200, report)

    def send_copy(self, parameters: Mapping[str, str]) -> None:
        """Make and send a copy."""
        try:
            since, rate = int(parameters.get("since", 0)), float(parameters.get("rate", 0))
        except ValueError as error:
            raise RequestError(f"`since` and `rate` must be numbers: {error}", 400) from None
        with copies.Copy(self.engine, parameters.get("run", ""), since, rate) as copy:
            self.send_stream(copy.chunks(), lambda: copy.complete)

    def send_copy_result(self, parameters: Mapping[str, str]) -> None:
        """Send the result of an earlier copy."""
        self.send_json(200, copies.get_result(parameters.get("run", "")))

    def send_binlogs(self, parameters: Mapping[str, str]) -> None:
        """Send binary logs, or {"nothing": true} if there are no changes."""
        logs = binlogs.logs_after(self.engine, parameters.get("after", ""))
        if logs is None:
            self.send_json(200, {"nothing": True})
        else:
            self.send_stream(binlogs.stream_tar(logs), lambda: True)

    def send_digests(self, _parameters: Mapping[str, str]) -> None:
        """Send the digests of all tables."""
        self.send_json(200, table_digests.compute_digests(self.engine))

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Log a request, except for /state, which is requested every minute."""
        if not self.path.startswith("/state"):
            super().log_request(code, size)


def main() -> None:
    """Serve requests until the service stops.

    The service also starts this program as a child process with the argument `clone`. That process makes one copy
    of the MySQL data and then exits.
    """
    if sys.argv[1:2] == [mysql_clone.COMMAND]:
        mysql_clone.copy(sys.argv[2])
    else:
        copies.remove_leftovers(ENGINES[read_json(SETTINGS_FILE)["engine"]])
        serve(SETTINGS_FILE, DatabaseHandler)
