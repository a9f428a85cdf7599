"""Tests of log collection: every receiver has the logs of all nodes, and accepts no other senders."""

import json
import secrets
import shlex

import pytest
import relp_client
import sandbox
import units

MARKER = secrets.token_hex(8)
LOGS_DIR, SECURITY_DIR = "/var/log/cluster/logs", "/var/log/cluster/security"
SENDER_CONFIG, RECEIVER_CONFIG = "/etc/cluster/logs/sender.conf", "/etc/cluster/logs/receiver.conf"
SHIPPING = "/etc/cluster/logs/shipping"
# Waits until every endpoint has received all logs that were written before the wait began. Prints the errors of
# the endpoints that are still behind. The cluster's own index may be, because its first fill can take hours.
WAIT_FOR_SHIPPING = """
import json, time
began = time.time()
while True:
    with open("/run/cluster-log-shipper/status.json") as file:
        results = json.load(file)
    late = [name for name, row in results.items() if row["until"] < began]
    if not late or time.time() > began + 40:
        break
    time.sleep(0.5)
late = [name for name in late if results[name]["error"] or "generation" not in results[name]]
print(json.dumps({name: row["error"] or "it is too slow" for name, row in results.items() if name in late}))
"""
TIMEOUT = 45  # long, because after the first `cluster up` the nodes also send their older logs, back to boot


def check_command(node):
    """Return the command that checks the configurations of the sender and the receiver."""
    check = f"{node.platform.names.rsyslog_launcher or 'rsyslogd'} -N1 -f"
    return f"{{ test ! -e {RECEIVER_CONFIG} || {check} {RECEIVER_CONFIG}; }} && {check} {SENDER_CONFIG}"


COLLECT = {
    "service": units.state("cluster-log-sender"),
    "receiver": f"test ! -e {RECEIVER_CONFIG} || systemctl is-active cluster-log-receiver",
    "config": check_command,
    "spool": "systemctl show -P ExecStartPre cluster-log-sender",
    "sandbox": sandbox.question("cluster-log-sender"),
    "receiver sandbox": lambda node: (
        sandbox.question("cluster-log-receiver") if node.vars["logs_receives"] else "true"
    ),
    "logged": f"logger -p daemon.info -t cluster-verify {MARKER}; "
    f"logger -p authpriv.notice -t cluster-verify {MARKER}",
    # a receiver waits until every node's marker is in both LOGS_DIR and SECURITY_DIR
    "received": f"""test -e {RECEIVER_CONFIG} || exit 0
        all=$(($(grep -c 'fromhost-ip ==' {RECEIVER_CONFIG}) * 2))
        for try in $(seq {TIMEOUT * 2}); do
            found=$(grep -rl ' 0 cluster-verify.*: {MARKER}' {LOGS_DIR} {SECURITY_DIR} 2>/dev/null)
            test $(echo "$found" | cut -d/ -f5,6 | sort -u | grep -c .) -ge $all && break; sleep 0.5
        done; echo "$found"
    """,
    "files": f"find {LOGS_DIR} {SECURITY_DIR} -type f -exec stat -c '%U %G %a' {{}} + 2>/dev/null | sort -u",
    "rotation": "test ! -e /etc/logrotate.d/cluster-logs || logrotate --debug /etc/logrotate.d/cluster-logs",
    "shipped": f"test ! -e {SHIPPING}/settings.json || python3 -c {shlex.quote(WAIT_FOR_SHIPPING)}",
    "shipper": lambda node: sandbox.question("cluster-log-shipper") if node.vars["logs_ship"] else "true",
    "secrets": f"stat -c '%U %G %a' {SHIPPING}/secrets.json",
    "calls": relp_client.question(SENDER_CONFIG, "/etc/cluster/certificates/logs"),
}
NEED_ALL_NODES = ("received",)  # these COLLECT entries are skipped if only some nodes are verified


def test_rsyslog_runs_with_a_valid_configuration(node, observed):
    assert observed["service"].stdout.split()[0] == "active"
    assert observed["receiver"].stdout == ("active\n" if node.vars["logs_receives"] else "")
    assert observed["config"].rc == 0, observed["config"].stderr


def test_queues_are_checked_before_start(observed):
    """The program log-spool checked the queues successfully before the sender started.

    The result "code=(null)" also passes, because systemd forgets the exit status when it reloads its units.
    """
    results = [line for line in observed["spool"].stdout.splitlines() if "/log-spool " in line]
    assert len(results) == 1
    assert "code=exited ; status=0" in results[0] or "code=(null)" in results[0], results


def test_every_receiver_has_the_logs_of_every_node(inventory, observed_on):
    hosts = inventory.group("logs")
    for receiver in (host for host in hosts if host.vars["logs_receives"]):
        files = observed_on(receiver.name)["received"].stdout.split()
        for stream, senders in (
            ("logs", {path.split("/")[-2] for path in files if path.startswith(LOGS_DIR)}),
            (
                "security",
                {path.split("/")[-1].removesuffix(".log") for path in files if path.startswith(SECURITY_DIR)},
            ),
        ):
            missing = {host.name for host in hosts} - senders
            assert not missing, (
                f"{receiver.name} did not receive the logs of {missing} within {TIMEOUT} s ({stream})"
            )


def test_logs_are_shipped_to_every_endpoint(node, observed):
    if node.vars["logs_ship"]:
        lagging = json.loads(observed["shipped"].stdout)
        urls = {endpoint["name"]: endpoint["url"] for endpoint in node.vars["logs_ship"]}
        assert not lagging, "; ".join(f"{name} ({urls[name]}): {reason}" for name, reason in lagging.items())
        assert observed["secrets"].stdout == "root root 600\n"
        sandbox.check_exposure(observed["shipper"], 2.5)


def test_stored_records_are_readable_by_administrators_only(node, observed):
    if node.vars["logs_receives"]:
        assert observed["files"].stdout.splitlines() == ["cluster-log-receiver adm 640"]
        assert observed["rotation"].rc == 0, observed["rotation"].stderr


@pytest.mark.parametrize(
    ("certificate", "answer"), [("node", "answered"), ("self-signed", "refused"), ("none", "refused")]
)
def test_receivers_accept_only_nodes_of_the_cluster(observed, certificate, answer):
    results = observed["calls"].stdout.splitlines()
    assert [line for line in results if line.startswith(f"{certificate} ")], (
        f"no connection to a receiver was attempted: {observed['calls'].stderr}"
    )
    assert {line for line in results if line.startswith(f"{certificate} ")} == {f"{certificate} {answer}"}


def test_service_is_sandboxed(node, observed):
    sandbox.check_exposure(observed["sandbox"], 2.5)  # the sender needs access to the logs of all services
    if node.vars["logs_receives"]:
        sandbox.check_exposure(observed["receiver sandbox"], 2.5)
