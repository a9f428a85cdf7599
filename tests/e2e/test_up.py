"""Tests of `cluster up` on a new cluster, and of the commands that inspect it."""

import json
import os
import subprocess
import sys
from pathlib import Path

from tests.figures import report

from .conftest import Stack
from .support.client import get
from .support.command import CHECKOUT, cluster
from .support.manual_changes import change_all_files, make_other_changes

VIP = "10.89.60.100"
COLD_SECONDS = 120  # aim for seven nodes on two idle cores
BIN = Path(sys.executable).parent
ONE_OF_EACH_KIND = ("lb1", "web1", "ops1")
WITH_ALL_ROLES = ("lb1", "web1")  # few nodes, because plain Ansible takes three times as long as `cluster up`
BROKEN = (("web2", "web"), ("ops2", "ntp"), ("web3", "web"), ("web3", "firewall"))  # node and role


def test_the_first_up_is_verified(stack: Stack) -> None:
    summary = stack.first.json
    print(f"cold up: {summary['seconds']} s, {summary['changed']} changes, {summary['verify']}")
    print(json.dumps(summary["stages"]))
    assert summary["failed"] == summary["unreachable"] == summary["verify"]["failed"] == 0
    assert summary["verify"]["passed"] > 50
    report("first `up` of the seven-node lab", summary["seconds"], "s", aim=COLD_SECONDS)


def test_virtual_ip_reaches_every_web_server(stack: Stack) -> None:
    stack.settle()
    assert {get(VIP)[1] for _ in range(12)} == {"web1", "web2", "web3"}


def test_status_has_the_fields_that_scripts_rely_on(stack: Stack) -> None:
    status = stack.status()
    assert status["schema_version"] == 1
    assert status["cluster"] == "e2e"
    assert status["healthy"] is True, status["problems"]
    assert status["virtual_ips"][VIP]["holders"] == ["lb1"]
    assert all(row["reachable"] for row in status["nodes"].values())
    servers = status["load_balancers"]["edge"]["backends"]["shop"]["servers"]
    assert {name: row["up"] for name, row in servers.items()} == dict.fromkeys(("web1", "web2", "web3"), True)
    assert all(row["synchronised"] and abs(row["offset_seconds"]) < 0.1 for row in status["time"].values())


def test_plain_ansible_changes_nothing(stack: Stack) -> None:
    """Plain Ansible applies every role, and changes nothing."""
    env = {**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}"}
    topology = stack.folder / "topology.yml"

    def ansible(*args: str) -> str:
        done = subprocess.run(
            args, cwd=CHECKOUT, env=env, capture_output=True, text=True, timeout=300, check=False
        )
        assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
        return done.stdout

    graph = ansible("ansible-inventory", "-i", str(topology), "--graph")
    assert "@haproxy:" in graph
    assert "lb1" in graph
    nodes = WITH_ALL_ROLES
    output = ansible("ansible-playbook", "-i", str(topology), "--limit", ",".join(nodes), "playbooks/site.yml")
    recap = output.split("PLAY RECAP")[1]
    rows = [line for line in recap.splitlines() if ":" in line]
    assert len(rows) == len(nodes)
    assert all("changed=0" in row and "failed=0" in row and "unreachable=0" in row for row in rows), recap


def test_plan_names_every_change_by_hand_and_up_undoes_it(stack: Stack) -> None:
    """`cluster plan` reports every manual change, and `cluster up` undoes all of them.

    The test changes all managed files on one node of each kind. The file list comes from the node, so the files of
    new roles are covered too. On web2, it changes a file's mode, a file's owner, an account, a package, a service,
    a sysctl and the firewall. All changes are made together, so that one `plan` and one `up` are enough.
    """
    clean = cluster("plan", stack.folder, "-o", "json")
    assert (clean.code, clean.json["changes"]) == (0, []), clean
    modified = {(node, path) for node in ONE_OF_EACH_KIND for path in change_all_files(stack, node)}
    expected = make_other_changes(stack, "web2")
    planned = cluster("plan", stack.folder, "-o", "json")
    assert planned.code == 3, planned
    changes = planned.json["changes"]
    reported = {
        (row["node"], line[4:]) for row in changes for line in row["diff"].splitlines() if line[:4] == "+++ "
    }
    assert len(modified) > 60
    assert modified - reported == set()
    shown = "\n".join(row[key] for row in changes if row["node"] == "web2" for key in ("task", "action", "diff"))
    assert {text for text in expected if text not in shown} == set(), shown
    assert "# drift" in stack.on("web1", "cat /etc/nginx/nginx.conf")
    repaired = cluster("up", stack.folder, "--no-verify", "-o", "json")
    assert (repaired.code, repaired.json["changed"]) == (0, len(changes)), repaired
    after = cluster("plan", stack.folder, "-o", "json")
    assert (after.code, after.json["changes"]) == (0, []), after


def test_verify_finds_a_stopped_service_a_missing_file_and_a_closed_port(stack: Stack) -> None:
    stack.on("web2", "systemctl stop nginx")
    stack.on("ops2", "mv /etc/chrony/cluster.keys /etc/chrony/away")
    stack.on("web3", "nft insert rule inet cluster input tcp dport 80 drop")
    try:
        options = [arg for role in sorted({role for _, role in BROKEN}) for arg in ("--role", role)]
        done = cluster("verify", stack.folder, *options, "-o", "json")
        assert done.code == 5, done
        assert "web2" in done.err
        matrix = json.loads(Path(done.json["report"]).with_suffix(".json").read_text())["verify"]["matrix"]
        assert [matrix[node][role]["failed"] > 0 for node, role in BROKEN] == [True] * len(BROKEN), matrix
        status = cluster("status", stack.folder, "-o", "json")
        assert status.code == 1
        assert "web2: nginx is inactive" in status.json["problems"]
    finally:
        stack.on("ops2", "mv /etc/chrony/away /etc/chrony/cluster.keys")
        stack.on("web3", "nft -f /etc/cluster/firewall.nft")
        done = cluster("up", stack.folder, "--only", "web", "--only", "ntp", "--no-verify", "-o", "json")
    assert done.code == 0, done
    assert done.json["changed"] == 2  # nginx starts, and chrony reads its keys again


def test_the_report_is_a_single_self_contained_file(stack: Stack) -> None:
    done = cluster("report", stack.folder)
    page = Path(done.out.strip()).read_text()
    assert "<svg" in page
    assert VIP in page
    for reference in ('src="http', 'href="http', "url(http", "@import"):
        assert reference not in page.replace(f'href="http://{VIP}', "").replace(f'href="https://{VIP}', "")
    assert cluster("report", stack.folder, "-o", "json").json["verify"]["failed"] == 0


def test_history_lists_users_and_runs(stack: Stack) -> None:
    runs = cluster("history", stack.folder, "-o", "json").json["runs"]
    first = [run for run in runs if run["verb"] == "up"][-1]
    assert first["code"] == 0
    assert first["who"]
    assert len(first["topology_sha256"]) == 64


def test_exec_and_logs_reach_the_nodes(stack: Stack) -> None:
    done = cluster("exec", "-C", stack.folder, "-g", "haproxy", "-o", "json", "--", "id", "-u")
    assert {name: row["out"].strip() for name, row in done.json["nodes"].items()} == {"lb1": "0", "lb2": "0"}
    logs = cluster("logs", "-C", stack.folder, "-s", "keepalived", "--since", "-1h")
    assert "MASTER" in logs.out
    timestamps = [line.split()[0] for line in logs.out.splitlines() if not line.startswith("#")]
    assert timestamps == sorted(timestamps)
    ssh = cluster("ssh", "-C", stack.folder, "web1", "--", "hostname")
    assert ssh.out.strip() == "web1"


def test_run_files_are_small_and_contain_no_secrets(stack: Stack) -> None:
    state = stack.workspace.paths.state
    assert (state.stat().st_mode & 0o777) == 0o700
    names = sorted(path.name for path in (state / "runs").iterdir() for path in path.iterdir())
    assert set(names) <= {
        "inventory.json",
        "journal.jsonl",
        "junit.xml",
        "report.html",
        "report.json",
        "run.json",
    }
    key_line = stack.workspace.paths.operator_key.read_text().splitlines()[2]
    texts = [path.read_text() for path in (state / "runs").rglob("*") if path.is_file()]
    assert not any(key_line in text for text in texts)
    assert stack.workspace.paths.secrets.read_text().startswith("$ANSIBLE_VAULT;")


def test_journal_is_json_lines(stack: Stack) -> None:
    run = max((stack.workspace.paths.state / "runs").iterdir())
    rows = [json.loads(line) for line in (run / "journal.jsonl").read_text().splitlines()]
    assert rows[0]["type"] == "RunStarted"
    assert rows[-1]["type"] == "RunEnded"
