"""Faults of databases while clients write. Each fault cleans up after itself, and works in all modes.

The writer is the database node that takes the writes.
"""

import random
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager

from cluster_node.drill.ledger import Ledger

from .command import cluster, wait_for
from .data_tier import SEED, Database
from .faults import injected

AWAY_SECONDS = 20  # how long a fault lasts
BACK_SECONDS = 60
CATCH_UP_SECONDS = 180  # time limit for a node that returns during writes, possibly with large transactions
GOES_ON_SECONDS = 60  # time limit for writes to resume
AT_ONCE, DRAWN = "at once", "in an order drawn from the seed"
WRITERS_TURN = ("the writer first", "the writer last")
ORDERS = (AT_ONCE, *WRITERS_TURN, DRAWN)
BETWEEN_SECONDS = 8  # between the starts of two nodes
# Moves the data to a small tmpfs by copying, because the directory may be a mount point. lost+found imitates ext4.
MOVE = (
    "systemctl stop {unit}; cp -a /var/lib/mysql /var/lib/mysql.big; "
    "mount -t tmpfs -o size=$(( $(du -sm /var/lib/mysql | cut -f1) + 512 ))m none /var/lib/mysql; "
    "chown mysql: /var/lib/mysql; "
    "mkdir -m 700 /var/lib/mysql/lost+found; "
    "cp -a /var/lib/mysql.big/. /var/lib/mysql/; systemctl start {unit}; {look}"
)
MOVE_BACK = (
    "rm -rf /var/lib/mysql/lost+found /var/lib/mysql.big; systemctl stop {unit}; "
    "cp -a /var/lib/mysql /var/lib/mysql.big; umount /var/lib/mysql; "
    "find /var/lib/mysql -mindepth 1 -delete; cp -a /var/lib/mysql.big/. /var/lib/mysql/; "
    "rm -rf /var/lib/mysql.big; systemctl start {unit}; {look}"
)
RESTART_UNITS = "systemctl try-restart 'cluster-doorbell*' 'cluster-room*'"  # so that they see the new mount
Fault = Callable[[Ledger], object]


def having(database: Database, fault: str, node: str) -> AbstractContextManager[None]:
    """Give a node a fault of `cluster drill`, such as "process-frozen", until the end of the block."""
    return injected(database.stack, f"database/{database.mode.database}/{fault}", node)


def goes_on(database: Database, ledger: Ledger) -> None:
    """Wait until new writes are acknowledged. Some modes need a failover by an operator.

    The failover is repeated until the cluster notices that the primary has failed.
    """
    if not database.mode.elects:
        folder, name = database.stack.folder, database.mode.database
        database.insist("failover", name, "--yes", "-C", folder, seconds=GOES_ON_SECONDS)
    ledger.wait_for(200, GOES_ON_SECONDS)


def comes_back(database: Database, node: str) -> float:
    """Wait until a node serves reads again, and return the seconds waited. Some modes need `cluster rejoin`."""
    began = time.monotonic()
    if not database.mode.elects:
        wait_for(
            f"`cluster rejoin` to succeed for {node}", lambda: rejoined(database, node), CATCH_UP_SECONDS, every=1
        )
    wait_for(f"{node} to serve reads again", lambda: database.fit(node), CATCH_UP_SECONDS, every=0.5)
    return time.monotonic() - began


def rejoined(database: Database, node: str) -> bool:
    """Run `cluster rejoin` for a node that a failover has stopped, and return whether it replicates.

    The command is needed even if the node accepts reads, because a former primary also accepts them.
    """
    done = cluster("rejoin", node, "--yes", "-C", database.stack.folder, timeout=600)
    return done.code == 0 or "already" in done.err


def node_killed(database: Database, back: list[float]) -> Fault:
    """Return a fault that cuts the writer's power until another node has taken over.

    Args:
        back: A list to which the fault appends the seconds that the old writer needed to return.
    """

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        database.stack.lab.kill(writer)
        goes_on(database, ledger)
        [successor] = {database.writer() for _ in database.nodes}  # all connections go to one node
        assert successor != writer
        database.stack.lab.start(writer)
        back.append(comes_back(database, writer))
        assert database.writer() == successor

    return fault


def server_killed(database: Database) -> Fault:
    """Kill the writer's server. systemd restarts it, and `up` enables writes in modes without election."""

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        with having(database, "process-killed", writer):
            wait_for(
                "the killed database server to answer again",
                lambda: database.asked(writer, "SELECT 1"),
                BACK_SECONDS,
                every=0.5,
            )
        if not database.mode.elects:
            done = cluster("up", database.stack.folder, "--only", "database", timeout=600)
            assert done.code == 0, done
        ledger.wait_for(200, GOES_ON_SECONDS)

    return fault


def powered_on(database: Database, order: str, writer: str, lost: str) -> None:
    """After all nodes have failed, start every node except `lost`. `order` is one of ORDERS."""
    nodes = [node for node in database.nodes if node != lost]
    if order == AT_ONCE:
        with ThreadPoolExecutor() as pool:  # a node may wait for the others while it boots
            list(pool.map(database.stack.lab.start, reversed(nodes)))
        return
    random.Random(f"{SEED} {database.mode.name} {lost}").shuffle(nodes)
    if order in WRITERS_TURN:
        nodes.sort(key=lambda node: (node == writer) != (order == WRITERS_TURN[0]))
    print(f"back one after the other: {', '.join(nodes)}")
    for node in nodes:
        database.stack.lab.start(node)
        time.sleep(BETWEEN_SECONDS)


def away(database: Database, name: str) -> Fault:
    """Give the writer a fault of `cluster drill` until AWAY_SECONDS after another node has taken over."""

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        with having(database, name, writer):
            goes_on(database, ledger)
            ledger.run(AWAY_SECONDS)
        comes_back(database, writer)

    return fault


def cut_off(database: Database) -> Fault:
    """Disconnect the writer for a while. Unlike in a drill, the control machine cannot reach it either."""

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        database.stack.lab.link(writer, up=False)
        try:
            goes_on(database, ledger)
            ledger.run(AWAY_SECONDS)
        finally:
            database.stack.lab.link(writer, up=True)
        comes_back(database, writer)

    return fault


def two_in_a_row(database: Database) -> Fault:
    """Kill the writer, and then the node that took over.

    In modes with elections, the first node is still down when the second is killed.
    """

    def fault(ledger: Ledger) -> None:
        first = database.writer()
        database.stack.lab.kill(first)
        goes_on(database, ledger)
        if not database.mode.elects:
            database.stack.lab.start(first)
            comes_back(database, first)
        second = database.writer()
        database.stack.lab.kill(second)
        if database.mode.elects:
            ledger.run(5)
            database.stack.lab.start(first)
        else:
            goes_on(database, ledger)
        database.stack.lab.start(second)
        if database.mode.elects and not database.mode.begins:
            database.insist("recover", database.mode.database, "-C", database.stack.folder)
        ledger.wait_for(200, 2 * GOES_ON_SECONDS)
        comes_back(database, second)

    return fault


@contextmanager
def small_disk(database: Database) -> Iterator[str]:
    """Move the data of a node to a small disk, and make that node the writer."""
    database.settle()
    before = database.writer()
    node, unit = database.others(before)[0], database.mode.unit
    try:
        database.stack.on(node, MOVE.format(unit=unit, look=RESTART_UNITS), 120)
        database.settle()
        database.verb("switchover", "--to", node)
        yield node
        if not database.mode.elects and database.writer() == node:
            database.verb("switchover", "--to", before)  # otherwise no node accepts writes after the restart
    finally:
        database.stack.on(node, MOVE_BACK.format(unit=unit, look=RESTART_UNITS), 120)
    comes_back(database, node)


def disk_full(database: Database, node: str) -> Fault:
    """Fill the small disk of the writer, and empty it later."""

    def fault(ledger: Ledger) -> None:
        assert database.writer() == node
        with having(database, "disk-full", node):
            if database.mode.elects:
                goes_on(database, ledger)
            ledger.run(AWAY_SECONDS)

    return fault


def old_data(database: Database) -> Fault:
    """Replace the data of a node other than the writer with an older copy, and restart that node."""

    def fault(ledger: Ledger) -> None:
        node, unit = database.others(database.writer())[0], database.mode.unit
        keep = f"systemctl stop {unit}; cp -a /var/lib/mysql /var/lib/mysql.old; systemctl start {unit}"
        database.stack.on(node, keep, 120)
        wait_for(f"{node} to serve reads again", lambda: database.fit(node), BACK_SECONDS, every=0.5)
        ledger.wait_for(2000, GOES_ON_SECONDS)
        back = "find /var/lib/mysql -mindepth 1 -delete; cp -a /var/lib/mysql.old/. /var/lib/mysql/"
        done = "rm -rf /var/lib/mysql.old"
        database.stack.on(node, f"systemctl kill -s KILL {unit}; systemctl stop {unit}; {back}; {done}", 120)
        database.stack.on(node, f"systemctl reset-failed {unit}; systemctl start --no-block {unit}")
        comes_back(database, node)
        ledger.wait_for(200, GOES_ON_SECONDS)

    return fault
