"""Faults to inject into a database while clients write. Each fault cleans up after itself, and works in all modes.

The writer is the database node that accepts writes. The ledger is the group of test clients, which record their
acknowledged writes. A mode is the way in which a database replicates, such as Galera.
"""

import random
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager

from cluster_node.database.ledger import Ledger

from .command import cluster, wait_for
from .data_tier import SEED, Database
from .faults import injected_fault

FAULT_SECONDS = 20  # how long a fault lasts
RESTART_SECONDS = 60
CATCH_UP_SECONDS = 180  # time limit for a returning node to catch up
RESUME_SECONDS = 60  # time limit for writes to resume
AT_ONCE, RANDOM_ORDER = "at once", "in an order drawn from the seed"
WRITER_ORDERS = ("the writer first", "the writer last")
ORDERS = (AT_ONCE, *WRITER_ORDERS, RANDOM_ORDER)
START_INTERVAL = 8  # seconds between the starts of two nodes
# Moves the data to a small tmpfs. The data is copied, because the data directory might be a mount point, which
# cannot be renamed. A lost+found directory is added, so that the tmpfs looks like an ext4 disk.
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
RESTART_UNITS = (
    "systemctl try-restart 'cluster-doorbell*.service' 'cluster-room*'"  # so that they see the new mount
)
Fault = Callable[[Ledger], object]


def database_fault(database: Database, fault: str, node: str) -> AbstractContextManager[None]:
    """Inject a fault of `cluster drill`, such as "process-frozen", into a node until the end of the block."""
    return injected_fault(database.stack, f"database/{database.mode.database}/{fault}", node)


def wait_for_writes(database: Database, ledger: Ledger) -> None:
    """Wait until new writes are acknowledged. Without automatic failover, run `cluster failover` first.

    The failover is repeated until the cluster notices that the primary has failed.
    """
    if not database.mode.auto_failover:
        folder, name = database.stack.folder, database.mode.database
        database.retry_command("failover", name, "--yes", "-C", folder, seconds=RESUME_SECONDS)
    ledger.wait_for(200, RESUME_SECONDS)


def wait_for_recovery(database: Database, node: str) -> float:
    """Wait until a node serves reads again, and return the seconds waited. Some modes need `cluster rejoin`."""
    start_time = time.monotonic()
    if not database.mode.auto_failover:
        wait_for(
            f"`cluster rejoin` to succeed for {node}",
            lambda: try_rejoin(database, node),
            CATCH_UP_SECONDS,
            every=1,
        )
    wait_for(f"{node} to serve reads again", lambda: database.is_ready(node), CATCH_UP_SECONDS, every=0.5)
    return time.monotonic() - start_time


def try_rejoin(database: Database, node: str) -> bool:
    """Run `cluster rejoin` for a node that was replaced in a failover. Return whether the node now replicates.

    Run the command even if the node already accepts reads. A former primary accepts reads even though it does not
    replicate yet.
    """
    result = cluster("rejoin", node, "--yes", "-C", database.stack.folder, timeout=600)
    return result.code == 0 or "already" in result.err


def node_killed(database: Database, recovery_times: list[float]) -> Fault:
    """Return a fault that cuts the writer's power until another node has taken over.

    Args:
        recovery_times: A list to which the fault appends the seconds that the old writer needed to return.
    """

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        database.stack.lab.kill(writer)
        wait_for_writes(database, ledger)
        [successor] = {database.writer() for _ in database.nodes}  # all connections go to one node
        assert successor != writer
        database.stack.lab.start(writer)
        recovery_times.append(wait_for_recovery(database, writer))
        assert database.writer() == successor

    return fault


def server_killed(database: Database) -> Fault:
    """Kill the writer's server, which systemd then restarts.

    Without automatic failover, also run `cluster up` to enable writes again.
    """

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        with database_fault(database, "process-killed", writer):
            wait_for(
                "the killed database server to respond again",
                lambda: database.asked(writer, "SELECT 1"),
                RESTART_SECONDS,
                every=0.5,
            )
        if not database.mode.auto_failover:
            result = cluster("up", database.stack.folder, "--only", "database", timeout=600)
            assert result.code == 0, result
        ledger.wait_for(200, RESUME_SECONDS)

    return fault


def power_on(database: Database, order: str, writer: str, lost: str) -> None:
    """After all nodes have failed, start every node except `lost`. `order` is one of ORDERS."""
    nodes = [node for node in database.nodes if node != lost]
    if order == AT_ONCE:
        with ThreadPoolExecutor() as pool:  # a node may wait for the others while it boots
            list(pool.map(database.stack.lab.start, reversed(nodes)))
        return
    random.Random(f"{SEED} {database.mode.name} {lost}").shuffle(nodes)
    if order in WRITER_ORDERS:
        nodes.sort(key=lambda node: (node == writer) != (order == WRITER_ORDERS[0]))
    print(f"back one after the other: {', '.join(nodes)}")
    for node in nodes:
        database.stack.lab.start(node)
        time.sleep(START_INTERVAL)


def writer_fault(database: Database, name: str) -> Fault:
    """Inject a fault of `cluster drill` into the writer. End it FAULT_SECONDS after another node takes over."""

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        with database_fault(database, name, writer):
            wait_for_writes(database, ledger)
            ledger.run(FAULT_SECONDS)
        wait_for_recovery(database, writer)

    return fault


def writer_disconnected(database: Database) -> Fault:
    """Disconnect the writer for a while. Unlike `cluster drill`, also cut it off from the control machine."""

    def fault(ledger: Ledger) -> None:
        writer = database.writer()
        database.stack.lab.set_link(writer, up=False)
        try:
            wait_for_writes(database, ledger)
            ledger.run(FAULT_SECONDS)
        finally:
            database.stack.lab.set_link(writer, up=True)
        wait_for_recovery(database, writer)

    return fault


def two_writers_killed(database: Database) -> Fault:
    """Kill the writer, and then the node that took over.

    With automatic failover, the first node is still down when the second is killed.
    """

    def fault(ledger: Ledger) -> None:
        first = database.writer()
        database.stack.lab.kill(first)
        wait_for_writes(database, ledger)
        if not database.mode.auto_failover:
            database.stack.lab.start(first)
            wait_for_recovery(database, first)
        second = database.writer()
        database.stack.lab.kill(second)
        if database.mode.auto_failover:
            ledger.run(5)
            database.stack.lab.start(first)
        else:
            wait_for_writes(database, ledger)
        database.stack.lab.start(second)
        if database.mode.auto_failover and not database.mode.auto_recovery:
            database.retry_command("recover", database.mode.database, "-C", database.stack.folder)
        ledger.wait_for(200, 2 * RESUME_SECONDS)
        wait_for_recovery(database, second)

    return fault


@contextmanager
def small_disk(database: Database) -> Iterator[str]:
    """Move the data of a node to a small disk, and make that node the writer."""
    database.settle()
    old_writer = database.writer()
    node, unit = database.others(old_writer)[0], database.mode.unit
    try:
        database.stack.on(node, MOVE.format(unit=unit, look=RESTART_UNITS), 120)
        database.settle()
        database.cli("switchover", "--to", node)
        yield node
        if not database.mode.auto_failover and database.writer() == node:
            database.cli("switchover", "--to", old_writer)  # otherwise no node accepts writes after the restart
    finally:
        database.stack.on(node, MOVE_BACK.format(unit=unit, look=RESTART_UNITS), 120)
    wait_for_recovery(database, node)


def disk_full(database: Database, node: str) -> Fault:
    """Fill the small disk of the writer, and free the space later."""

    def fault(ledger: Ledger) -> None:
        assert database.writer() == node
        with database_fault(database, "disk-full", node):
            if database.mode.auto_failover:
                wait_for_writes(database, ledger)
            ledger.run(FAULT_SECONDS)

    return fault


def old_data(database: Database) -> Fault:
    """Copy the data of a node other than the writer. Return a fault that restarts the node with that copy.

    The copy is made before clients write. Under large transactions, a restarted node takes minutes to catch up,
    and the backlog of the second restart would include all of that time.
    """
    database.ensure_healthy()
    node, unit = database.others(database.writer())[0], database.mode.unit
    save_copy = f"systemctl stop {unit}; cp -a /var/lib/mysql /var/lib/mysql.old; systemctl start {unit}"
    database.stack.on(node, save_copy, 120)

    def fault(ledger: Ledger) -> None:
        ledger.wait_for(2000, RESUME_SECONDS)
        restore_copy = "find /var/lib/mysql -mindepth 1 -delete; cp -a /var/lib/mysql.old/. /var/lib/mysql/"
        cleanup = "rm -rf /var/lib/mysql.old"
        database.stack.on(
            node, f"systemctl kill -s KILL {unit}; systemctl stop {unit}; {restore_copy}; {cleanup}", 120
        )
        database.stack.on(node, f"systemctl reset-failed {unit}; systemctl start --no-block {unit}")
        wait_for_recovery(database, node)
        ledger.wait_for(200, RESUME_SECONDS)

    return fault
