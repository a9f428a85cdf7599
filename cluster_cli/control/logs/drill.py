"""Define the faults of log senders and shippers. docs/how-to/logs.md says which faults lose records.

A sender sends a node's logs to the receivers. A shipper runs on a receiver, and forwards the logs to external
destinations.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.control.faults import RESTART, Fault, Request, Victim, combine_requests
from cluster_cli.control.logs.shipping import shipper_statuses, shipping_problems
from cluster_cli.runs.run import Run
from cluster_cli.services.logs.holdings import SHIPPER
from cluster_cli.services.logs.service import SENDER, SHIPPER_DIRECTORY
from cluster_cli.topology.logs import LOGS_PORT

SENDER_CONFIG = "/etc/cluster/logs/sender.conf"
RECEIVERS_DOWN = {"fault": "cut", "peer_port": LOGS_PORT}
SHORT_QUEUE = 50  # the test client writes this many records in less than 3 s
QUEUE_SIZE = r'(queue\.filename="logs_[^"]*" queue\.size=")\d+'  # does not match the queues of security logs
# Above the mark, rsyslog would read the journal too slowly to fill the queue.
SHORT_QUEUE_SETTINGS = rf'\g<1>{SHORT_QUEUE}" queue.lightDelayMark="{SHORT_QUEUE}'
NO_LOGS = "the node's logs reach no receiver until the fault ends"
PAUSE = {"fault": "wait", "pause": 2}  # long enough for a restart, or for a backlog to build up
# This command floods the journal. Its unit gets a rate limit of its own, so that journald drops most of the
# useless records before they reach the receivers.
FLOOD = (
    "systemd-run --quiet --collect --wait --unit=cluster-drill-flood --property=LogRateLimitBurst=500 "
    "--property=LogRateLimitIntervalSec=30s seq --format=flood-of-a-drill-%g 100000"
)


@contextmanager
def checking(run: Run, target: DrillTarget, stage: str) -> Iterator[list[str]]:
    """Check that the destinations get all records of a shipper's drill. Afterwards, the list has the problems."""
    problems: list[str] = []
    before = shipper_statuses(run.workspace, target)
    yield problems
    problems += shipping_problems(run, stage, before)


def edit_sender_config(pattern: str, replacement: str) -> Request:
    """Return the request to restart the sender with a change in its configuration."""
    edits = {SENDER_CONFIG: [pattern, replacement]}
    return {"fault": "replace", "edits": edits, "units": [SENDER], "then": [*RESTART, SENDER]}


def sender_fault(name: str, description: str, request: Request, needs_force: str) -> Fault:
    """Return a fault of the log sender."""
    return Fault(
        name,
        description,
        lambda _: request,
        applies=lambda target: target.unit == SENDER,
        needs_force=needs_force,
        only_this_service=True,
        clients_continue=True,
    )


def use_wrong_login(victim: Victim) -> Request:
    """Return the request to restart the shipper with wrong secrets.

    The user name is wrong too, so that the failed logins cannot lock the real account.
    """
    edits = {
        victim.target.key: [r'(?m)^(\s*"[^"]+": )".*"', r'\1"cluster-drill"'],
        f"{SHIPPER_DIRECTORY}/settings.json": ['"user": ".*"', '"user": "cluster-drill"'],
    }
    return {"fault": "replace", "edits": edits, "units": [SHIPPER], "then": [*RESTART, SHIPPER]}


def destinations(host: Host, *, with_secret: bool = False) -> list[str]:
    """Return the destinations of a receiver, as its shipper names them in error messages."""
    return [f"{row['name']} ({row['url']})" for row in host.vars["logs_ship"] if row["secret"] or not with_secret]


FAULTS = (
    sender_fault(
        "queue-full",
        f"{{unit}} on {{node}} cannot reach any receiver, and its queues hold only {SHORT_QUEUE} records",
        combine_requests(edit_sender_config(QUEUE_SIZE, SHORT_QUEUE_SETTINGS), PAUSE, RECEIVERS_DOWN),
        "records that do not fit into the queues will be lost",
    ),
    sender_fault(
        "stopped-with-backlog",
        "{unit} on {node} is stopped while all receivers are unreachable",
        combine_requests(RECEIVERS_DOWN, PAUSE, {"fault": "stop", "units": [SENDER]}),
        NO_LOGS,
    ),
    sender_fault(
        "killed-with-backlog",
        "{unit} on {node} crashes while all receivers are unreachable",
        combine_requests(RECEIVERS_DOWN, PAUSE, {"fault": "kill", "units": [SENDER]}),
        NO_LOGS,
    ),
    sender_fault(
        "receivers-untrusted",
        "{unit} on {node} rejects the certificates of the receivers",
        edit_sender_config(r"tls\.permittedPeer=\[[^]]*]", 'tls.permittedPeer=["cluster-drill"]'),
        NO_LOGS,
    ),
    sender_fault(
        "log-flood",
        "a service on {node} floods the journal",
        {"fault": "run", "words": FLOOD.split()},
        "a few thousand useless records stay in the logs",
    ),
    Fault(
        "destinations-unreachable",
        "{unit} on {node} cannot reach its destinations",
        lambda _: {
            **combine_requests({"fault": "stop"}, {"fault": "job", "offline": True}),
            "units": [f"{SHIPPER}.service"],
        },
        applies=lambda target: target.unit == SHIPPER,
        only_this_service=True,
        logs=destinations,
    ),
    Fault(
        "login-refused",
        "{unit} on {node} sends wrong passwords and tokens to its destinations",
        use_wrong_login,
        applies=lambda target: target.unit == SHIPPER and target.key,
        needs_force="the destinations see a few failed logins, and might block the node",
        only_this_service=True,
        logs=lambda host: destinations(host, with_secret=True),
        clients_continue=True,
    ),
)
