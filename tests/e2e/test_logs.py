"""Log collection: every line reaches every receiver, even after failures of receivers, senders and disks."""

import json
import random
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from .conftest import Stack
from .support.command import cluster, start, wait_for
from .support.data_tier import DRILL, SEED, only_in_drills
from .support.faults import injected_fault

DOWNTIME = 60 if DRILL else 20  # seconds for which a receiver is stopped
LINES_PER_SECOND = 200 if DRILL else 50
ARRIVAL_TIMEOUT = 90  # time limit in seconds for the next line to arrive
# This program logs numbered lines. Its arguments are a marker text, the number of lines, and the lines per second.
# It runs as a systemd unit, so that the lines carry a service name.
# The lines have different lengths, so that a partly overwritten line is visible.
STREAM = """
import sys, time
mark, many, rate = sys.argv[1], int(sys.argv[2]), float(sys.argv[3])
began = time.monotonic()
for number in range(1, many + 1):
    print(mark, number, number * 37 % 200 * ".", flush=True)
    time.sleep(max(0.0, began + number / rate - time.monotonic()))
"""


def start_logging(lab: Stack, marker: str, total: int, rate: float = LINES_PER_SECOND) -> None:
    """Start a unit on web1 that logs `total` numbered lines, `rate` per second."""
    command = f"systemd-run --quiet --collect --unit numbers python3 -c '{STREAM}' {marker} {total} {rate}"
    lab.on("web1", command)


def is_logging(lab: Stack) -> bool:
    return lab.on("web1", "systemctl is-active numbers || true").strip() in ("active", "activating")


def stored_lines(lab: Stack, receiver: str, marker: str) -> set[int]:
    """Return the numbers of the lines on a receiver."""
    text = lab.on(
        receiver, f"cat /var/log/cluster/logs/web1/numbers.log* 2>/dev/null | grep -o '{marker} [0-9]*' || true"
    )
    return {int(line.split()[1]) for line in text.splitlines()}


def wait_for_lines(lab: Stack, receiver: str, marker: str, total: int, max_lost: int = 0) -> set[int]:
    """Wait until a receiver lacks at most `max_lost` lines. Return the numbers of the missing lines."""
    expected = set(range(1, total + 1))

    def missing() -> set[int]:
        return expected - stored_lines(lab, receiver, marker)

    start_time, fewest = time.monotonic(), total
    while lost := missing():
        examples = sorted(lost)[:5]
        if len(lost) < fewest:
            start_time, fewest = time.monotonic(), len(lost)
        if len(lost) <= max_lost and time.monotonic() - start_time > ARRIVAL_TIMEOUT / 3:
            break
        assert time.monotonic() - start_time < ARRIVAL_TIMEOUT, (
            f"{receiver} lacks {len(lost)} of {total} lines, such as {examples}"
        )
        time.sleep(1)
    return lost


def kill_sender(lab: Stack) -> None:
    kill(lab, "sender", "web1")


def kill(lab: Stack, service: str, node: str, seconds: float = 0.0) -> None:
    """Kill a sender or a receiver. After `seconds`, start it again unless systemd has already done so."""
    with injected_fault(lab, f"logs/{service}/process-killed", node):
        time.sleep(seconds)


def test_no_line_is_lost_while_receivers_and_senders_fail(lab: Stack) -> None:
    """The sender is killed. Then one receiver is stopped for a while, and the other one is killed."""
    marker, total = f"mark{time.time_ns()}", LINES_PER_SECOND * (DOWNTIME + 20)
    start_logging(lab, marker, total)
    wait_for("the first log lines to reach lb1", lambda: stored_lines(lab, "lb1", marker), 20)
    kill_sender(lab)
    before = max(stored_lines(lab, "lb1", marker))
    wait_for(
        "log lines from the restarted sender",
        lambda: max(stored_lines(lab, "lb1", marker)) > before + LINES_PER_SECOND,
        30,
        every=0.5,
    )

    def lb2_serves_the_lines() -> bool:
        done = cluster("logs", "-C", lab.folder, "-s", "numbers", "-o", "json", "--since", "-1min")
        assert "# lb1 is not available" in done.err, done
        return marker in done.out and "# lb2 is not available" not in done.err

    with injected_fault(lab, "logs/receivers/process-stopped", "lb1"):
        stopped_at = time.monotonic()
        lab.on("lb2", "pkill -KILL -x -u cluster-log-receiver rsyslogd")  # kills rsyslogd, but not its parent
        wait_for(
            "`cluster logs` to get the lines from lb2 while lb1's receiver is stopped",
            lb2_serves_the_lines,
            15,
            every=0.5,
        )
        wait_for(
            "the end of the receiver's downtime",
            lambda: time.monotonic() - stopped_at > DOWNTIME,
            DOWNTIME + 5,
            every=0.5,
        )
        assert max(stored_lines(lab, "lb1", marker)) < total, "the receiver missed no lines while it was stopped"
    wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 60, every=0.5)
    for receiver in ("lb1", "lb2"):
        wait_for_lines(lab, receiver, marker, total)
    wait_for_all_queues(lab, marker)


def wait_for_all_queues(lab: Stack, marker: str) -> None:
    """Send lines through each queue until both receivers have one from each.

    This makes every queue reconnect. An idle queue notices a lost connection only when it sends a line, and
    reconnects for the next one.
    """
    nodes = lab.workspace.topology.nodes
    count_files = f"grep -rl {marker}-queue /var/log/cluster | wc -l"

    def all_arrive() -> bool:
        for node in nodes:
            lab.on(node, f"logger -p daemon.info {marker}-queue; logger -p authpriv.info {marker}-queue")
        return all(int(lab.on(receiver, count_files)) >= 2 * len(nodes) for receiver in ("lb1", "lb2"))

    wait_for("a line from each queue on both receivers", all_arrive, ARRIVAL_TIMEOUT, every=0.5)


def finish_logging(lab: Stack, marker: str, total: int) -> None:
    """Log `total` lines on web1 as fast as possible."""
    start_logging(lab, marker, total, 1e9)
    wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 120, every=0.5)


def test_a_burst_loses_no_line(lab: Stack) -> None:
    """With the journal of a lab node, journald's default would let 20,000 lines pass."""
    marker, total = f"mark{time.time_ns()}", 22_000
    finish_logging(lab, marker, total)
    for receiver in ("lb1", "lb2"):
        wait_for_lines(lab, receiver, marker, total)


def test_a_restart_keeps_the_lines_that_a_hanging_receiver_has_not_acknowledged(lab: Stack) -> None:
    """The lines fit into the sender's window, so its queue is empty when it stops."""
    marker, total = f"mark{time.time_ns()}", 100
    wait_for_all_queues(lab, marker)
    lab.on("lb1", "pkill -STOP -x -u cluster-log-receiver rsyslogd")
    try:
        finish_logging(lab, marker, total)
        wait_for_lines(lab, "lb2", marker, total)
        lab.on("web1", "systemctl stop cluster-log-sender")
    finally:
        lab.on("lb1", "pkill -KILL -x -u cluster-log-receiver rsyslogd")
    assert not stored_lines(lab, "lb1", marker)
    lab.on("web1", "systemctl start cluster-log-sender")
    wait_for_lines(lab, "lb1", marker, total)
    wait_for_all_queues(lab, f"{marker}-again")


def test_a_rejected_certificate_loses_no_line(lab: Stack) -> None:
    marker, total = f"mark{time.time_ns()}", LINES_PER_SECOND * 15
    restarts = "systemctl show -P NRestarts cluster-log-sender"
    with injected_fault(lab, "logs/sender/receivers-untrusted", "web1"):
        start_logging(lab, marker, total)
        wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 60, every=0.5)
        wait_for("the sender to try again", lambda: int(lab.on("web1", restarts)) > 1, 60, every=0.5)
        assert not stored_lines(lab, "lb1", marker)
    for receiver in ("lb1", "lb2"):
        wait_for_lines(lab, receiver, marker, total)


KILLS = 24


def kill_repeatedly(lab: Stack, service: str, node: str) -> None:
    """Kill a sender or a receiver KILLS times, at varying intervals."""
    rng = random.Random(SEED)
    for _ in range(KILLS):
        kill(lab, service, node, rng.uniform(2, 3))


@only_in_drills
@pytest.mark.parametrize(
    ("service", "node", "a_kill"),
    # After a receiver is killed, the sender resends the lines that were in transit. Rarely, a line is still lost:
    # 1 of 14,000 lines in 24 kills.
    [("sender", "web1", 0), ("receivers", "lb2", 1)],
)
def test_repeated_kills_lose_at_most_the_lines_in_transit(
    lab: Stack, service: str, node: str, a_kill: int
) -> None:
    """A sender or a receiver is killed repeatedly. `a_kill` is the number of lines that each kill may lose."""
    marker, total = f"mark{time.time_ns()}", LINES_PER_SECOND * 3 * KILLS
    start_logging(lab, marker, total)
    kill_repeatedly(lab, service, node)
    wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 60, every=0.5)
    for receiver in ("lb1", "lb2"):
        lost = wait_for_lines(lab, receiver, marker, total, max_lost=a_kill * KILLS if receiver == node else 0)
        print(f"{KILLS} kills on {node}: {receiver} lacks {len(lost)} of {total} lines")


@only_in_drills
def test_repeated_kills_of_a_sender_lose_no_line_while_a_receiver_restarts(lab: Stack) -> None:
    """Queued lines survive a kill, and so do lines that were sent but not yet acknowledged."""
    marker, total = f"mark{time.time_ns()}", LINES_PER_SECOND * 3 * KILLS
    start_logging(lab, marker, total)
    with ThreadPoolExecutor(1) as pool:
        kills = pool.submit(kill_repeatedly, lab, "sender", "web1")
        while not kills.done():
            with injected_fault(lab, "logs/receivers/process-stopped", "lb1"):
                time.sleep(4)
            time.sleep(3)
        kills.result()
    wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 60, every=0.5)
    for receiver in ("lb1", "lb2"):
        wait_for_lines(lab, receiver, marker, total)


@only_in_drills
def test_a_full_disk_of_a_receiver_loses_nothing(lab: Stack) -> None:
    """Fill the small disk of the receiver lb2, and check that lb2 gets all lines after space is freed.

    Meanwhile, the receiver lb1, which also has the audit trail, must continue to store lines.
    """
    marker, total = f"mark{time.time_ns()}", 3000
    lab.on("lb2", "systemctl stop cluster-log-receiver")
    lab.on("lb2", "mount -t tmpfs -o size=32m none /var/log/cluster && systemctl start cluster-log-receiver")
    try:
        with injected_fault(lab, "logs/receivers/disk-full", "lb2"):
            problem = "lb2: cluster-log-receiver is full"
            wait_for(
                "the status to report that lb2's log receiver is full",
                lambda: problem in lab.status()["problems"],
                20,
                every=0.5,
            )
            start_logging(lab, marker, total, 1000)
            wait_for_lines(lab, "lb1", marker, total)
            assert not stored_lines(lab, "lb2", marker)
        wait_for_lines(lab, "lb2", marker, total)
    finally:
        lab.on(
            "lb2",
            "systemctl stop cluster-log-receiver; umount /var/log/cluster; systemctl start cluster-log-receiver",
        )
    lab.settle()


@only_in_drills
def test_a_full_disk_of_a_sender_loses_nothing(lab: Stack) -> None:
    """Fill the disk of the sender's queues while a service logs. All lines must arrive after space is freed."""
    marker, total, queues = f"mark{time.time_ns()}", 2000, "/var/lib/private/cluster-log-sender"
    mount = (
        f"cp -a {queues} /run/queues && mount -t tmpfs -o size=32m none {queues} && cp -a /run/queues/. {queues}"
    )
    lab.on("web1", f"systemctl stop cluster-log-sender; {mount}; systemctl start cluster-log-sender")
    try:
        start_logging(lab, marker, total)
        wait_for("the first log lines to reach lb1", lambda: stored_lines(lab, "lb1", marker), 20)
        with injected_fault(lab, "logs/sender/disk-full", "web1"):
            journal = "journalctl -q -n 20 -u cluster-log-sender"
            wait_for("the sender to wait for space", lambda: "is full" in lab.on("web1", journal), 30, every=0.5)
            wait_for("web1 to finish logging its lines", lambda: not is_logging(lab), 60, every=0.5)
            assert len(stored_lines(lab, "lb1", marker)) < total
        for receiver in ("lb1", "lb2"):
            wait_for_lines(lab, receiver, marker, total)
        this_invocation = "_SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID cluster-log-sender)"
        assert not re.search(
            "qDeqDisk|disk queue .action|action queue", lab.on("web1", f"journalctl -q {this_invocation}")
        )
    finally:
        unmount = f"umount {queues}; rm -r /run/queues"
        lab.on("web1", f"systemctl stop cluster-log-sender; {unmount}; systemctl start cluster-log-sender")
    lab.settle()


def test_logs_are_merged_and_filtered(lab: Stack) -> None:
    marker = f"mark{time.time_ns()}"
    for node in ("web1", "lb1", "lb2"):
        lab.on(node, f"logger -p daemon.warning -t shop '{marker} of {node}'")
    lab.on("web1", f"logger -p authpriv.notice -t sshd '{marker} secret'")

    def read_logs(*args: str) -> list[dict[str, str]]:
        done = cluster("logs", "-C", lab.folder, "-o", "json", *args)
        assert done.code == 0, done
        return [row for line in done.out.splitlines() if marker in (row := json.loads(line))["message"]]

    wait_for("`cluster logs` to show all four lines", lambda: len(read_logs()) == 4, 20, every=0.5)
    rows = read_logs("--since", "-5min", "--until", "now")
    assert [row["node"] for row in rows] == ["web1", "lb1", "lb2", "web1"]
    assert [row["at"] for row in rows] == sorted(row["at"] for row in rows)
    assert (rows[0]["severity"], rows[0]["speaker"], rows[0]["uid"]) == ("warning", "shop", "0")
    assert [row["message"] for row in read_logs("--security")] == [f"{marker} secret"]
    assert [row["node"] for row in read_logs("-n", "lb1")] == ["lb1"]
    assert read_logs("-s", "no-such-unit") == []
    refused = cluster("logs", "-C", lab.folder, "--since", "soon")
    assert refused.code == 2, refused
    assert "is not a time" in refused.err


def test_rotated_files_are_shown_too(lab: Stack) -> None:
    marker = f"mark{time.time_ns()}"
    args = ("logs", "-C", lab.folder, "-n", "web1", "-s", "other")
    lab.on("web1", f"logger -t shop '{marker} before'")
    wait_for(
        "the line that was logged before the rotation",
        lambda: f"{marker} before" in cluster(*args).out,
        20,
        every=0.5,
    )
    lab.on("lb1", "logrotate --force --state /run/rotated /etc/logrotate.d/cluster-logs")
    lab.on("web1", f"logger -t shop '{marker} after'")
    wait_for(
        "the line that was logged after the rotation",
        lambda: f"{marker} after" in cluster(*args).out,
        20,
        every=0.5,
    )
    assert f"{marker} before" in cluster(*args).out
    files = lab.on("lb1", f"grep -l {marker} /var/log/cluster/logs/web1/*").split()
    assert len(files) == 2, files


def test_the_request_log_of_the_web_server_is_collected(lab: Stack) -> None:
    """The log file of nginx is collected. A sender that restarts after a kill does not resend the whole file."""
    marker, total, max_duplicates = f"mark{time.time_ns()}", 50, 20
    program = (
        "import urllib.request as r\nfor n in range({}, {}):\n"
        f"  try: r.urlopen('http://127.0.0.1/{marker}/' + str(n) + '/')\n  except OSError: pass"
    )

    def logged() -> list[str]:
        """Return the requests. A record that was only sent again has its first time, and counts once."""
        text = lab.on("lb1", "sort -u /var/log/cluster/logs/web1/nginx.log")
        return re.findall(rf"{marker}/(\d+)/ HTTP/1.1\" \d", text)

    lab.on("web1", f'python3 -c "{program.format(0, total)}"')
    wait_for("all requests to appear in the nginx log on lb1", lambda: len(logged()) >= total, 20, every=0.5)
    kill_sender(lab)
    lab.on("web1", f'python3 -c "{program.format(total, total + 1)}"')
    wait_for(
        "the request that was made after the sender was killed", lambda: str(total) in logged(), 30, every=0.5
    )
    assert set(logged()) == set(map(str, range(total + 1)))
    assert len(logged()) <= total + 1 + max_duplicates, logged()
    assert marker in cluster("logs", "-C", lab.folder, "-s", "nginx", "-n", "web1").out


def test_new_lines_are_followed(lab: Stack) -> None:
    early, late = (f"mark{time.time_ns()}-{when}" for when in ("early", "late"))
    lab.on("web1", f"logger -t shop {early}")
    process = start("logs", "-C", lab.folder, "-f", "-n", "web1", "-s", "other")
    timer = threading.Timer(60, process.terminate)
    timer.start()
    try:
        assert process.stdout
        assert any(early in line for line in process.stdout), (
            "`logs -f` did not show the line that was logged before it started"
        )
        lab.on("web1", f"logger -t shop {late}")
        assert any(late in line for line in process.stdout), (
            "`logs -f` did not show the line that was logged after it started"
        )
    finally:
        timer.cancel()
        process.terminate()
        process.wait(10)


@only_in_drills
def test_a_renewed_certificate_is_used(lab: Stack) -> None:
    program = f"import ssl; print(ssl.get_server_certificate(('{lab.workspace.host('lb1').address}', 2514)))"
    before = lab.on("web1", f'python3 -c "{program}"')
    done = cluster("certs", "renew", "-C", lab.folder, "--force")
    assert done.code == 0, done
    assert lab.on("web1", f'python3 -c "{program}"') != before
    marker = f"mark{time.time_ns()}"
    start_logging(lab, marker, 10)
    for receiver in ("lb1", "lb2"):
        wait_for_lines(lab, receiver, marker, 10)
