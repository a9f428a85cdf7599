"""Check that a copy of the active site's data fits on the nodes of the passive site, which keep their old data."""

from collections.abc import Sequence

from cluster_cli.base.counts import format_size
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.plan import refusal_error
from cluster_node.mariadb.receive import RESERVED_BYTES

DATA = "/var/lib/mysql"
NOT_COPIED = ("*cluster-aside", "binlog.*", "relay.*", "relay-bin*", "galera.cache", "gcache.page.*", "ibtmp1")
SIZE_COMMAND = f"du -sB1 {' '.join(f'--exclude={name!r}' for name in NOT_COPIED)} {DATA}/ | cut -f1"
# The rest of an interrupted copy counts as free space, because the next copy deletes it.
FREE_COMMAND = (
    f"df -B1 --output=avail {DATA}/ | tail -n +2 | grep . && "
    f"du -sB1 {DATA}.incoming-site {DATA}/*aside/incoming-site {DATA}/.*aside/incoming-site 2>/dev/null | cut -f1"
)
SECONDS = 120.0


def check_space(live: LiveDatabase, source: str, nodes: Sequence[str]) -> str:
    """Return a line for the plan about a copy from the node `source`. Raises ClusterError if it does not fit."""
    size = measure(live, source, SIZE_COMMAND)
    if size is None:
        return f"the size of the data on {source} is unknown, so the free space was not checked"
    free = live.on_all(nodes, lambda node: measure(live, node, FREE_COMMAND))
    needed = size + RESERVED_BYTES
    lines = tuple(
        f"{node} has {format_size(room)} free, and needs {format_size(needed - room)} more"
        for node, room in free.items()
        if room is not None and room < needed
    )
    if lines:
        raise refusal_error(
            f"there is no room for the copy next to the data of {live.name}",
            f"the copy has about {format_size(size)}, and {format_size(RESERVED_BYTES)} must stay free:",
            f"free up space for {DATA}, such as earlier copies ({DATA}.before-*); then repeat the command",
            lines,
        )
    unknown = ", ".join(node for node, room in free.items() if room is None)
    result = f"the free space on {unknown} is unknown" if unknown else f"it fits on each node of {live.name}"
    return f"the copy has about {format_size(size)}; {result}"


def measure(live: LiveDatabase, node: str, command: str) -> int | None:
    """Return the sum of the numbers that a command prints, or None if it prints none."""
    numbers = live.run(node, command, seconds=SECONDS).out.split()
    return sum(map(int, numbers)) if numbers and all(map(str.isdigit, numbers)) else None
