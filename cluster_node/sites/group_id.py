"""Keep the server id in the GTIDs of Galera the same on all nodes of both sites.

Each member numbers the writes of its group by itself, with the id that it found when it started. The first node of
a group uses its `server_id`. After a crash, a member uses the id of its last transaction, which may come from the
other site. If these ids differ, the members give different GTIDs to the same write. So `server_id` must be the id
in the data.
"""

from pathlib import Path

from cluster_node.base.files import write_atomically

SETTINGS = Path("/var/lib/cluster-sites-galera/server-id.cnf")  # the server reads it at its start


def keep_id_of(position: str) -> None:
    """Make the server start with the id in a position, which has the form DOMAIN-ID-SEQUENCE."""
    text = f"[mariadbd]\nserver_id = {position.split('-')[1]}\n"
    if not SETTINGS.exists() or SETTINGS.read_text(encoding="utf-8") != text:
        write_atomically(SETTINGS, text)
