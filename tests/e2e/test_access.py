"""Operators: logins, rights, revocation and the audit trail.

The tests run in the order of this file. Some tests depend on commands that earlier tests ran.
"""

import json
import subprocess
import time
from pathlib import Path

import pytest

from cluster_cli.nodes.ssh import argv
from cluster_cli.runs.history import chain

from .conftest import Stack
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.small_lab import ADDRESSES

DENIED = "Permission denied (publickey)"


def login(lab: Stack, key: Path, name: str, command: str, node: str = "lb1") -> "subprocess.CompletedProcess[str]":
    """Log in with the ssh client, with only this key and its certificate."""
    host = lab.workspace.host(node)
    host_vars = {
        variable: value for variable, value in host.vars.items() if variable != "ansible_ssh_private_key_file"
    }
    options = ("ControlPath=none", "ControlMaster=no", f"IdentityFile={key}", "IdentityAgent=none", f"User={name}")
    ssh_command = argv(type(host)(host.name, host.address, host.groups, host_vars), *options, "IdentitiesOnly=yes")
    return subprocess.run([*ssh_command, command], capture_output=True, text=True, timeout=60, check=False)


def grant(lab: Stack, keys: Path, name: str, *options: str, key: str = "") -> str:
    """Create a certificate, and return its id. `key` names the key pair; the default is the operator's name."""
    result = cluster("access", "grant", name, "-C", lab.folder, "--key", keys / f"{key or name}.pub", *options)
    assert result.code == 0, result
    return result.out.split(": ")[1].split(",")[0]


def certificate_states(lab: Stack) -> dict[str, str]:
    """Return the state of each certificate, by id."""
    rows = cluster("access", "-C", lab.folder, "-o", "json").json["certificates"]
    return {row["id"]: row["state"] for row in rows}


def test_a_one_minute_certificate_works(lab: Stack, keys: Path) -> None:
    """A new certificate allows a login. test_an_expired_certificate_is_refused reuses it after it has expired."""
    grant(lab, keys, "carol", "--for", "1m", key="short")
    assert login(lab, keys / "short", "carol", "true").returncode == 0


def test_keys_in_the_topology_work(lab: Stack, keys: Path) -> None:
    assert login(lab, keys / "alice", "alice", "sudo -n id -u").stdout == "0\n"
    assert login(lab, keys / "bob", "bob", "id -un", "web1").stdout == "bob\n"
    assert DENIED in login(lab, keys / "bob", "alice", "true").stderr
    assert DENIED in login(lab, keys / "bob", "admin", "true").stderr
    assert DENIED in login(lab, keys / "carol", "carol", "true").stderr, (
        "carol's login was not denied, although she has no certificate yet"
    )


def test_authorized_keys_in_the_home_directory_are_ignored(lab: Stack, keys: Path) -> None:
    add = f"mkdir -p ~/.ssh; echo '{(keys / 'stranger.pub').read_text().strip()}' > ~/.ssh/authorized_keys"
    assert login(lab, keys / "bob", "bob", add).returncode == 0
    assert DENIED in login(lab, keys / "stranger", "bob", "true").stderr


ESCALATION_ATTEMPTS = [
    "sudo -n sh",
    "sudo -n -s",
    "sudo -n -i",
    "sudo -n -u alice id",
    "sudo -n systemctl status nginx",
    "sudo -n journalctl",
    "sudo -n visudo",
    "sudoedit -n /etc/passwd",
    "sudo -n cluster-operate restart 'haproxy; touch /tmp/escaped'",
    "sudo -n cluster-operate restart ../../tmp/evil",
    "sudo -n cluster-operate restart ssh",
    "sudo -n cluster-operate restart --help",
    "sudo -n cluster-operate drain 'shop/web1; shutdown sessions'",
    "sudo -n cluster-observe logs haproxy '$(touch /tmp/escaped)'",
    "sudo -n cluster-observe logs -- --file=/etc/shadow",
    "sudo -n cluster-observe /bin/sh",
    "sudo -n PYTHONPATH=/tmp/evil cluster-observe status",
    "sudo -n -E env",
    "sudo -n PAGER=/tmp/evil/pager cluster-observe logs haproxy",
    "sudo -n LD_PRELOAD=/tmp/evil/x.so cluster-observe status",
]


@pytest.mark.parametrize("escape", ESCALATION_ATTEMPTS)
def test_an_operator_cannot_get_a_root_shell(lab: Stack, keys: Path, escape: str) -> None:
    result = login(lab, keys / "bob", "bob", f"{escape} </dev/null")
    assert result.returncode in (1, 2), result  # 1: refused by sudo, 2: refused by the program that sudo ran
    assert "uid=0" not in result.stdout
    assert lab.on("lb1", "test -e /tmp/escaped || echo none") == "none\n"


def test_the_callers_environment_and_folder_are_ignored(lab: Stack, keys: Path) -> None:
    trap = (
        "mkdir -p /tmp/evil; cd /tmp/evil; for name in json csv socket sitecustomize; "
        "do echo 'import os; os.system(\"touch /tmp/escaped\")' > $name.py; done; "
        "printf '#!/bin/sh\\ntouch /tmp/escaped\\n' > systemctl; chmod +x systemctl; "
        "PATH=/tmp/evil:$PATH PYTHONPATH=/tmp/evil PYTHONSTARTUP=/tmp/evil/json.py sudo -n cluster-observe status"
    )
    result = login(lab, keys / "bob", "bob", trap)
    assert result.returncode == 0, result
    assert "haproxy.service" in result.stdout
    assert lab.on("lb1", "test -e /tmp/escaped || echo none") == "none\n"


def test_an_operator_can_reload_restart_and_drain(lab: Stack, keys: Path) -> None:
    before = lab.on("lb1", "systemctl show -P InvocationID haproxy")
    assert login(lab, keys / "bob", "bob", "sudo -n cluster-operate reload haproxy").returncode == 0
    assert lab.on("lb1", "systemctl show -P InvocationID haproxy") == before, (
        "`cluster-operate reload` restarted HAProxy"
    )
    assert login(lab, keys / "bob", "bob", "sudo -n cluster-operate restart haproxy").returncode == 0
    assert lab.on("lb1", "systemctl show -P InvocationID haproxy") != before
    assert login(lab, keys / "bob", "bob", "sudo -n cluster-operate drain shop/web1").returncode == 0
    assert "DRAIN" in login(lab, keys / "bob", "bob", "sudo -n cluster-observe backends").stdout
    assert login(lab, keys / "bob", "bob", "sudo -n cluster-operate ready shop/web1").returncode == 0
    assert "DRAIN" not in login(lab, keys / "bob", "bob", "sudo -n cluster-observe backends").stdout


def test_a_service_with_a_broken_configuration_is_not_restarted(lab: Stack, keys: Path) -> None:
    lab.on("lb1", "cp /etc/haproxy/haproxy.cfg /root/kept; echo nonsense >> /etc/haproxy/haproxy.cfg")
    try:
        result = login(lab, keys / "bob", "bob", "sudo -n cluster-operate restart haproxy")
        assert "was not touched" in result.stdout + result.stderr
        assert lab.on("lb1", "systemctl is-active haproxy") == "active\n"
    finally:
        lab.on("lb1", "cp /root/kept /etc/haproxy/haproxy.cfg")


def test_a_read_only_operator_can_only_read(lab: Stack, keys: Path) -> None:
    certificate_id = grant(lab, keys, "carol", "--for", "1h")
    assert certificate_states(lab)[certificate_id] == "good"
    assert "nginx" in login(lab, keys / "carol", "carol", "sudo -n cluster-observe status", "web1").stdout
    assert login(lab, keys / "carol", "carol", "sudo -n cluster-observe logs nginx 5", "web1").returncode == 0
    for command in ("cluster-operate restart nginx", "systemctl restart nginx", "sh", "cat /etc/shadow"):
        result = login(lab, keys / "carol", "carol", f"sudo -n {command}", "web1")
        assert result.returncode == 1, result
    assert DENIED in login(lab, keys / "carol", "bob", "true").stderr


def test_a_certificate_of_another_authority_is_refused(lab: Stack, keys: Path) -> None:
    command = ["ssh-keygen", "-q", "-s", str(keys / "stranger"), "-I", "x", "-n", "operator-carol", "-V", "+1h"]
    subprocess.run([*command, str(keys / "carol.pub")], check=True)
    assert DENIED in login(lab, keys / "carol", "carol", "true").stderr


def test_a_revoked_certificate_is_refused(lab: Stack, keys: Path) -> None:
    certificate_id = grant(lab, keys, "carol")
    assert login(lab, keys / "carol", "carol", "true").returncode == 0
    before = (lab.folder / "topology.yml").read_text()
    result = cluster("access", "revoke", certificate_id, "-C", lab.folder)
    assert result.code == 0, result
    assert certificate_states(lab)[certificate_id] == "revoked"
    after = (lab.folder / "topology.yml").read_text()
    assert "# this one, too" in after
    assert [line for line in before.splitlines() if line not in after.splitlines()] == []
    for node in ("lb1", "web1"):
        assert DENIED in login(lab, keys / "carol", "carol", "true", node).stderr
    grant(lab, keys, "carol")
    assert login(lab, keys / "carol", "carol", "true").returncode == 0, (
        "carol cannot log in with a new certificate after her old one was revoked"
    )


@pytest.mark.parametrize(
    ("damage", "lets_in"),
    [
        ("echo nonsense >", False),
        pytest.param("rm", False, marks=only_in_drills),
        pytest.param(":>", True, marks=only_in_drills),  # sshd reads an empty file as an empty list
    ],
)
def test_a_damaged_revocation_list_is_repaired(lab: Stack, keys: Path, damage: str, lets_in: bool) -> None:
    path = "/etc/ssh/cluster_revoked_keys"
    before = lab.on("lb1", f"sha256sum {path}")
    lab.on("lb1", f"{damage} {path}")
    result = login(lab, keys / "bob", "bob", "true")
    assert (result.returncode == 0) is lets_in, result
    assert cluster("up", lab.folder, "--only", "ssh_trust", "--node", "lb1", "--no-verify").code == 0
    assert lab.on("lb1", f"sha256sum {path}") == before
    assert login(lab, keys / "bob", "bob", "true").returncode == 0


def test_other_nodes_reject_the_revoked_key_of_a_node(lab: Stack) -> None:
    ssh_to_lb1 = "runuser -u admin -- ssh -n -o BatchMode=yes -o ConnectTimeout=5 lb1 hostname"
    assert lab.on("web1", ssh_to_lb1) == "lb1\n"
    lab.on("web1", "cp -a /home/admin/.ssh/id_cluster* /root/")
    result = cluster("access", "revoke", "web1", "-C", lab.folder)
    assert result.code == 0, result
    ssh_with_old_key = (
        "ssh -n -F none -i /root/id_cluster -o BatchMode=yes -o StrictHostKeyChecking=no "
        f"admin@{ADDRESSES['lb1']} true"
    )
    assert "denied" in lab.on("web1", f"{ssh_with_old_key} 2>&1; true")
    assert lab.on("web1", ssh_to_lb1) == "lb1\n", "web1 cannot log in to lb1 after its old key was revoked"


def test_logins_and_commands_arrive_at_both_collectors(lab: Stack, keys: Path) -> None:
    mark = f"mark-{time.time_ns()}"
    login(lab, keys / "alice", "alice", f"sudo -n true {mark}", "web1")

    def is_recorded() -> bool:
        logs = [lab.on(node, "cat /var/log/cluster/audit/web1.log") for node in ("lb1", "web1")]
        return all(mark in text and "Accepted publickey for alice" in text for text in logs)

    wait_for("both collectors to record alice's login and command", is_recorded, 20, every=0.5)


def test_no_record_is_lost_while_a_collector_is_down(lab: Stack) -> None:
    mark, total = f"mark-{time.time_ns()}", 1500  # more than an rsyslog queue holds by default: 1000
    lab.on("lb1", "systemctl stop syslog.socket rsyslog")
    lab.on("web1", f"for i in $(seq {total}); do echo {mark} $i; done | logger -p authpriv.notice -t cluster-test")
    lab.on("lb1", "systemctl start syslog.socket rsyslog")
    count_command = f"grep -o '{mark} [0-9]*' /var/log/cluster/audit/web1.log | sort -u | wc -l"
    wait_for(
        "lb1 to receive all audit records that were logged while its rsyslog was stopped",
        lambda: int(lab.on("lb1", count_command)) == total,
        60,
        every=0.5,
    )


def test_history_records_users_and_commands(lab: Stack) -> None:
    rows = cluster("history", lab.folder, "--last", "50", "-o", "json").json["runs"]
    assert {"up", "access-grant", "access-revoke"} <= {row["verb"] for row in rows}
    assert all(row["who"] and row["recorded"] for row in rows)
    result = cluster("history", lab.folder, "--verify", "--nodes")
    assert result.code == 0, result


def verify_history(lab: Stack, *options: str) -> Done:
    """Run the command that finds changed and missing records."""
    return cluster("history", lab.folder, "--verify", *options)


def test_changed_history_is_detected(lab: Stack) -> None:
    path = chain.history_path(lab.workspace.paths.state)
    original = path.read_bytes()
    lines = original.splitlines(keepends=True)
    try:
        path.write_bytes(original.replace(b'"access-revoke"', b'"up"', 1))
        result = verify_history(lab)
        assert result.code == 5, result
        number = next(i for i, line in enumerate(lines, 1) if b'"access-revoke"' in line)  # the first record is 1
        assert f"record {number} does not match" in result.err
        last = max(i for i, line in enumerate(lines) if json.loads(line)["what"] == "started")
        verb = json.loads(lines[last])["verb"]
        assert verb in ("up", "access-revoke")  # commands that connect to the nodes
        path.write_bytes(b"".join(lines[:last]))
        assert verify_history(lab).code == 0, (
            "the truncated history failed the local check, although only `--nodes` can detect truncation"
        )
        result = verify_history(lab, "--nodes")
        assert result.code == 5, result
        assert "has record" in result.err
    finally:
        path.write_bytes(original)


def test_an_expired_certificate_is_refused(lab: Stack, keys: Path) -> None:
    """A login with the one-minute certificate from this file's first test fails after it has expired.

    Usually the minute has passed by now. If not, the test waits.
    """

    def is_refused() -> bool:
        return DENIED in login(lab, keys / "short", "carol", "true").stderr

    wait_for("carol's short-lived certificate to expire", is_refused, 75, every=3)
    assert login(lab, keys / "carol", "carol", "true").returncode == 0, (
        "carol cannot log in with her valid certificate after her short-lived one expired"
    )


def test_operators_removed_from_the_topology_cannot_log_in(lab: Stack, keys: Path) -> None:
    login(lab, keys / "bob", "bob", "setsid sleep 1000 >/dev/null 2>&1 & echo started")
    path = lab.folder / "topology.yml"
    path.write_text("".join(line for line in path.read_text().splitlines(keepends=True) if "    bob:" not in line))
    result = cluster("up", lab.folder, "--only", "access", "-o", "json", timeout=600)
    assert result.code == 0, result
    assert result.json["verify"]["failed"] == 0
    assert DENIED in login(lab, keys / "bob", "bob", "true").stderr
    assert lab.on("lb1", "pgrep -u bob || echo none") == "none\n"
    assert lab.on("lb1", "stat -c %U /home/bob") == "bob\n", (
        "bob no longer owns his home directory after his access was removed"
    )
    second_run = cluster("up", lab.folder, "--only", "access", "--node", "lb1", "--no-verify", "-o", "json")
    assert second_run.json["changed"] == 0, second_run
