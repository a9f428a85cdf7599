"""The log index in OpenSearch: each record once despite a kill, the files as fallback, refill, and the proxy.

# Needs: micromamba
"""

import json
import os
import re
import shlex
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from statistics import median

import pytest

from cluster_cli.operations.logs.query import READER_COMMAND
from cluster_cli.topology import templates
from tests.figures import report

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

COUNT, SECONDS = 100_000, 900
FALLBACK = "searching the files"
# With CLUSTER_SEARCH_NODES=3, the members get their own kernels, which needs KVM: Java has crashed in
# user-mode-linux. That form of the tests has never run.
MEMBERS = int(os.environ.get("CLUSTER_SEARCH_NODES", "1"))
STORED = """
import datetime, sys, time
with open("/var/log/cluster/logs/app1/stored.log", "a", buffering=1) as file:
    for n in range(int(sys.argv[2])):
        at = datetime.datetime.now(datetime.UTC).isoformat(timespec="microseconds")
        file.write(f"{at} app1 stored info 0 numbers[7]: {sys.argv[1]} {n}\\n")
        n % 100 or time.sleep(0.05)
"""
MILLION = """
import datetime, random
random.seed(1)
words, start = [f"word{n}" for n in range(5000)], datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=1)
with open("/var/log/cluster/logs/app1/million.log", "w") as file:
    for n in range(1_000_000):
        at = (start + datetime.timedelta(milliseconds=n)).isoformat(timespec="microseconds")
        text = " ".join(random.choices(words, k=8)) + (" needle" if n % 10_000 == 0 else "")
        file.write(f"{at} app1 million info 0 million[7]: request {n} {text}\\n")
"""


def new_file(lab: Stack, service: str) -> None:
    """Create a file for records of app1 as the receiver would, unless it exists."""
    path = f"/var/log/cluster/logs/app1/{service}.log"
    lab.on("logs1", f"test -e {path} || install -m 0640 -o cluster-log-receiver -g adm /dev/null {path}")


def topology_text() -> str:
    text = re.sub("subnet: .*", "subnet: 10.89.206.0/24", templates.render_template("log-search", "lgs"))
    if MEMBERS > 1:
        text = text.replace("search1: {}", f"search[1:{MEMBERS}]: {{memory: 1536m}}")
        text = text.replace("[search1]", f'["search[1:{MEMBERS}]"]') + "firewall: {enabled: false}\n"
    return text + "slo: {outage: 5m, failed_requests: 100, lost_writes: 0}\n"


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("log-search"), topology_text()) as stack:
        yield stack


def run(lab: Stack, *args: str) -> Done:
    done = cluster(*args, "-C", lab.folder, timeout=SECONDS)
    assert done.code == 0, done
    return done


def search(lab: Stack, *args: str) -> Done:
    return run(lab, "logs", "--since=-1d", "-o", "json", *args)


def counted(lab: Stack, *args: str) -> int:
    """Return how many records the index has; -1 if the files answered."""
    done = search(lab, "--count", *args)
    return -1 if FALLBACK in done.err else sum(json.loads(line)["records"] for line in done.out.splitlines())


def log(lab: Stack, script: str) -> None:
    """Start a service on app1 whose output is logged."""
    options = f"--unit=numbers-{time.time_ns()} --description=numbers -p SyslogIdentifier=numbers"
    program = shlex.quote(f"import time; {script}; time.sleep(5)")  # journald looks up the unit of a live process
    lab.on("app1", f"systemd-run {options} python3 -uc {program}")


def new_word() -> str:
    return f"mark{time.time_ns()}"


def test_each_record_is_found_once_although_a_node_is_killed(lab: Stack) -> None:
    lab.settle(SECONDS)
    word, victim = new_word(), lab.status()["opensearch"]["manager"]
    new_file(lab, "stored")
    # The records begin in the receiver's files. A sender would need many minutes; the drill covers that part.
    lab.on("logs1", f"systemd-run --description=numbers python3 -c {shlex.quote(STORED)} {word} {COUNT}")
    wait_for("the first records", lambda: counted(lab, "-w", word) > COUNT // 20, SECONDS, every=0.5)
    lab.lab.kill(victim)
    stored = int(lab.on("logs1", f"cat /var/log/cluster/logs/app1/*.log | grep -c {word}"))
    assert stored < COUNT, "the node was killed too late"
    if MEMBERS == 1:
        done = search(lab, "-w", f"{word} 7")
        assert (FALLBACK in done.err, len(done.out.splitlines())) == (True, 1), done
    else:
        wait_for("all records without that node", lambda: counted(lab, "-w", word) >= COUNT, SECONDS, every=5)
    lab.lab.start(victim)
    wait_for("all records", lambda: counted(lab, "-w", word) >= COUNT, SECONDS, every=3)
    lab.settle(SECONDS)
    done = search(lab, "-w", word)
    assert FALLBACK not in done.err
    numbers = Counter(int(json.loads(line)["message"].split()[1]) for line in done.out.splitlines())
    assert numbers == Counter(range(COUNT))
    assert counted(lab, "-w", word) == COUNT  # the index itself has no duplicates


def test_index_and_files_give_the_same_answers(lab: Stack) -> None:
    word = new_word()
    texts = [
        "GET /a_b/c.html?x=1",
        "Größe: 10.0.0.1",
        "<3>Connection  REFUSED",
        "refused connections",
        "x" * 40000,
    ]
    log(lab, f"[print(text, '{word}') for text in {texts!r}]")
    wait_for("the records", lambda: counted(lab, "-w", word) == len(texts), SECONDS, every=1)
    for options, expected in (
        ("-w 'connection refused'", 1),
        ("-w refused", 2),
        ("-w refus", 0),
        ("-w b/c -w html", 1),
        ("-w GRÖßE -w 10.0.0.1", 1),
        ("-w numbers", 0),
        ("--field severity=err --field speaker=numbers", 1),
        ("-n app1 -s numbers", 5),
        ("-n logs1", 0),
        ("--security", 0),
        ("--count", 1),
    ):
        index, files = (search(lab, "-w", word, *shlex.split(options), *more) for more in ([], ["--files"]))
        assert FALLBACK not in index.err
        assert (index.out, len(index.out.splitlines())) == (files.out, expected), options


def curl(lab: Stack, root: Path, path: str, *options: str, port: int = 9200) -> int:
    """Return the status with which the proxy answers an operator's machine."""
    url = f"https://{lab.workspace.host('search1').address}:{port}{path}"
    args = ["curl", "-s", "--noproxy", "*", "-o/dev/null", "-w%{http_code}", "--cacert", str(root), *options, url]
    return int(subprocess.run(args, capture_output=True, text=True, check=False).stdout)


def test_clients_need_a_password_or_a_browser_certificate(lab: Stack, tmp_path: Path) -> None:
    (root := tmp_path / "root.pem").write_text(run(lab, "certs", "authority").out)
    admin, receiver = (
        f"-u{user}:{run(lab, 'secrets', 'show', name).out.strip()}"
        for user, name in (("admin", "log_search_password"), ("receiver", "log_search_receiver_password"))
    )
    (node := tmp_path / "node.pem").write_text(
        lab.on("app1", "cd /etc/cluster/certificates/logs; cat cert.pem key.pem")
    )
    (tmp_path / "phrase").write_text(passphrase := new_word())
    run(lab, "certs", "browser", str(tmp_path / "me.p12"), "--passphrase-file", str(tmp_path / "phrase"))
    browser = ("--cert-type", "P12", "--cert", str(tmp_path / "me.p12"), "--pass", passphrase)
    assert [
        curl(lab, root, "/_cat/indices", *options)
        for options in ([], ["-uadmin:admin"], ["--cert", str(node)], [receiver], [admin], browser)
    ] == [401, 401, 401, 403, 200, 200]
    assert curl(lab, root, "/", admin, "-HOrigin: https://example.com") == 403


def test_a_deleted_index_is_refilled_and_an_old_one_expires(lab: Stack) -> None:
    until = f"--until=@{int(time.time()) - 30}"
    before = counted(lab, until)
    ask = "import sys; sys.path.insert(0, '/usr/local/lib/cluster/opensearch')"
    ask += "; from cluster_node.opensearch.api import request"
    requests = "request('DELETE', '/cluster-logs-*'); request('PUT', '/cluster-logs-2020.01.01')"
    lab.on("search1", f'python3 -Bc "{ask}; {requests}"')
    run(lab, "logs", "--refill")
    wait_for("all records", lambda: counted(lab, until) == before > 0, 60, every=1)
    lab.on(lab.status()["opensearch"]["manager"], "systemctl start cluster-opensearch-upkeep-write")
    lab.on("search1", f"python3 -Bc \"{ask}; assert request('GET', '/cluster-logs-2020.01.01') is None\"")


def test_a_replaced_node_gets_all_records(lab: Stack) -> None:
    until = f"--until=@{int(time.time()) - 30}"
    before = counted(lab, until)
    run(lab, "node", "replace", "search1", "--yes")
    wait_for("all records", lambda: counted(lab, until) == before > 0, SECONDS, every=3)


def test_the_drill_loses_no_record(lab: Stack) -> None:
    lab.settle(SECONDS)
    assert_drills_passed(drill(lab, "logs/index/node-killed"))


@pytest.mark.skipif(MEMBERS > 1, reason="only one node has the repository")
def test_a_stand_in_for_dashboards_is_installed_and_needs_the_login(lab: Stack, tmp_path: Path) -> None:
    script = (Path(__file__).parent / "support/dashboards_stand_in.sh").read_text()
    (lab.folder / "makers.asc").write_text(lab.on("search1", script, SECONDS))
    text = topology_text().replace("    keep: 14d\n", "    keep: 14d\n    dashboards: {repository: makers}\n")
    repository = "{uri: 'file:/srv/packages', suite: ./, signed_by: makers.asc, nodes: [search1]}"
    (lab.folder / "topology.yml").write_text(f"{text}system: {{repositories: {{makers: {repository}}}}}\n")
    run(lab, "up", "--yes")
    (root := tmp_path / "root.pem").write_text(run(lab, "certs", "authority").out)
    admin = f"-uadmin:{run(lab, 'secrets', 'show', 'log_search_password').out.strip()}"
    assert [curl(lab, root, "/api/status", *login, port=5601) for login in ([], [admin])] == [401, 200]


def test_a_word_search_in_a_million_records(lab: Stack) -> None:
    def seconds(option: str) -> float:
        started = time.monotonic()
        assert lab.on("logs1", f"{READER_COMMAND} --since=-1d --word=needle {option} 2>&1").count("\n") == 100
        return time.monotonic() - started

    new_file(lab, "million")
    lab.on("logs1", f"python3 -c {shlex.quote(MILLION)}", SECONDS)
    shipped = "cat /run/cluster-log-shipper/status.json"
    now = time.time()
    wait_for(
        "the index", lambda: json.loads(lab.on("logs1", shipped))["log-search"]["until"] > now, SECONDS, every=3
    )
    assert counted(lab, "-s", "million") == 1_000_000
    ratio = median(seconds("--index") / seconds("") for _ in range(5))
    report("a word search in a million records, on the receiver: index against files", ratio, "times", 0.1)
