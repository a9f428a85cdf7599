"""Make all Galera nodes of both sites use the same server ID in their GTIDs.

Each member assigns the GTIDs for its group's writes independently, with the server ID that it chose at startup.
The first node of a group uses its `server_id` setting. After a crash, a member uses the server ID of its last
transaction, which might come from the other site. If the members use different IDs, they assign different GTIDs to
the same write. Therefore, `server_id` must equal the server ID in the GTIDs of the existing data.
"""

from pathlib import Path

from cluster_node.base.files import write_atomically

SETTINGS = Path("/var/lib/cluster-sites-galera/server-id.cnf")  # the server reads this file at startup


def save_server_id(position: str) -> None:
    """Make the server start with the server ID of a GTID position, which has the form DOMAIN-ID-SEQUENCE."""
    text = f"[mariadbd]\nserver_id = {position.split('-')[1]}\n"
    if not SETTINGS.exists() or SETTINGS.read_text(encoding="utf-8") != text:
        write_atomically(SETTINGS, text)
