"""A cluster whose node only its two runners can reach. The tests share one site, and build on each other."""

# Needs: podman

import json
import os
import signal
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from statistics import median
from typing import Any

import pytest
import yaml

from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.operations.runners.credentials import Credentials, server_name
from cluster_cli.operations.runners.receptor import WORK_TYPE, Connection, RefusedError
from cluster_cli.operations.runners.site import Site as Runners
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import chain
from cluster_cli.runs.history.chain_check import check_history
from cluster_cli.security.secrets.runner_secrets import rsa_private_key
from cluster_cli.security.secrets.store import Secrets
from tests.fork_server import CLUSTER

from .support import package_updates, runner_sites
from .support.command import call_at_stage, cluster, kill_during_stage, start, wait_for
from .support.data_tier import only_in_drills
from .support.runner_sites import Site

pytestmark = only_in_drills

SUBNET = "10.89.215.0/24"
SERVICES = {"web": {"site": {"nodes": ["web1"]}}}
# Lists the files that hold one of the lines on standard input, on every file system that is not in memory.
SEARCH_DISK = "grep -rlFf - $(ls -d /* | grep -vxE '/(proc|sys|dev|run|bin|sbin|lib|lib64)')"
JOBS = "pgrep --exact bwrap"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("runners")


@pytest.fixture(scope="module", autouse=True)
def site(folder: Path) -> Iterator[Site]:
    with runner_sites.running("e2e-runners", SUBNET, folder, ["web1"], ["run1", "run2"]) as running:
        (folder / "topology.yml").write_text(yaml.safe_dump(running.topology() | SERVICES))
        yield running


def history(folder: Path, what: str) -> list[dict[str, Any]]:
    lines = chain.read_lines(chain.history_path(Workspace.open(folder).paths.state))
    return [record for record in map(json.loads, lines) if record["what"] == what]


def search(site: Site, runner: str, folder: Path, command: str = SEARCH_DISK) -> str:
    """Return the files on a runner that hold a secret, the vault key or the SSH key."""
    paths = Workspace.open(folder).paths
    groups = Secrets.open(paths.secrets, paths.name).values_to_redact().values()
    values = [site.machines.key.read_text(), *(value for group in groups for value in group)]
    # The first lines of keys in OpenSSH's format are the same for all keys.
    lines = [line for value in values for line in value.splitlines()[2 * ("OPENSSH" in value) :] if len(line) > 40]
    assert len(lines) > 20
    name = f"{site.machines.name}-{runner}"
    done = site.machines.engine.enter(name, ["sh", "-c", command], stdin="\n".join(lines), timeout=300)
    assert done.returncode in (0, 1), done
    return done.stdout


def test_a_cluster_behind_runners_is_set_up_although_the_command_is_killed(site: Site, folder: Path) -> None:
    with pytest.raises(OSError, match="timed out"):
        socket.create_connection((site.machines.addresses["web1"], 22), timeout=2)
    assert kill_during_stage("base", ["up", folder], after=1)
    assert site.machines.run("run1", "find /run/cluster-runner/units -name stdin -size +0").stdout == ""
    assert (other := cluster("verify", folder)).code == 75, other

    done = cluster("up", folder)

    assert (done.code, "attaching to the job on the runner run1" in done.err) == (0, True), done
    assert "checks passed" in done.out + done.err
    [started], [ended] = history(folder, "started"), history(folder, "ended")
    assert (started["topology_sha256"], ended["code"]) == (Workspace.open(folder).sha256, 0)
    paths = Workspace.open(folder).paths
    made = [secret.made for secret in Secrets.open(paths.secrets, paths.name).entries().values()]
    assert max(made) <= started["at"][:19] + "+00:00", "a secret was created during the run"


def test_the_ordinary_commands_work(folder: Path, tmp_path: Path) -> None:
    again = cluster("up", folder, "-o", "json")
    assert (again.code, again.json["changed"], Path(again.json["report"]).is_file()) == (0, 0, True), again
    assert (plan := cluster("plan", folder, "-o", "json")).code == 0, plan
    assert (verify := cluster("verify", folder, "--junit", tmp_path / "junit.xml")).code == 0, verify
    assert "<testcase" in (tmp_path / "junit.xml").read_text()
    assert (status := cluster("status", "e2e-runners", "-o", "json")).json["healthy"], status
    assert (wrong := cluster("up", folder, "-n", "web9", "-o", "json")).json["error"]["code"] == 2, wrong
    assert check_history(Workspace.open(folder).paths.state).fault is None


def test_an_update_is_installed(site: Site, folder: Path) -> None:
    for script in (package_updates.install_script("1"), package_updates.offer_script("2")):
        assert (done := site.machines.run("web1", script)).returncode == 0, done
    upgrade = cluster("upgrade", "-C", folder, package_updates.FIRST, "--yes", "-o", "json")
    assert (upgrade.code, upgrade.json["schema_version"]) == (0, 1), upgrade
    assert site.machines.run("web1", f"dpkg-query -W {package_updates.FIRST}").stdout.split()[1] == "2"


def test_the_status_can_be_watched(folder: Path) -> None:
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a test in the background inherits "ignore"
    process = start("status", folder, "--watch", "-o", "json")
    assert process.stdout
    assert all(json.loads(process.stdout.readline())["healthy"] for _ in range(2))
    process.send_signal(signal.SIGINT)
    output = process.communicate(timeout=60)
    assert process.returncode == 0, output


def test_a_question_is_answered_on_the_control_machine(folder: Path) -> None:
    done = subprocess.run([CLUSTER, "down", folder], input="other\n", capture_output=True, text=True, check=False)
    assert (done.returncode, 'you typed "other"' in done.stderr) == (2, True), done


def test_a_job_that_ended_unseen_is_shown_and_not_repeated(site: Site, folder: Path) -> None:
    before = len(history(folder, "started"))
    assert kill_during_stage("contact", ["up", folder], after=0)
    wait_for("the end of the job", lambda: site.machines.run("run1", JOBS).returncode, 120, every=1)
    assert (done := cluster("up", folder)).code == 0, done
    assert (len(history(folder, "started")), history(folder, "ended")[-1]["code"]) == (before + 1, 0)


def test_ctrl_c_interrupts_the_job(folder: Path) -> None:
    process = start("up", folder, "--full")
    assert process.stderr
    next(line for line in process.stderr if "s  base  " in line)
    process.send_signal(signal.SIGINT)
    output = process.communicate(timeout=120)
    assert (process.returncode, history(folder, "ended")[-1]["code"]) == (130, 130), output


def test_unsigned_work_and_another_authority_are_refused(site: Site, folder: Path) -> None:
    runners = Runners.of(Workspace.open(folder))
    runner, own = runners.runners["run1"], runners.credentials
    with runners.connect("run1") as connection:
        request = {"command": "work", "subcommand": "submit", "node": connection.node_id, "worktype": WORK_TYPE}
        connection.socket.sendall(json.dumps(request).encode() + b"\n")
        assert b"ERROR: could not verify signature" in connection.reader.readline()
    other_key = Credentials(own.authority_pem, rsa_private_key())
    with (
        closing(Connection("run1", runner, other_key)) as connection,
        pytest.raises(RefusedError, match="signature"),
    ):
        connection.submit(b"{}\n")

    stranger = Credentials(ecdsa_private_key(), own.signing_pem).tls
    for context in (stranger, ssl.create_default_context()):  # the second has no certificate
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # so that only the runner can refuse
        plain = socket.create_connection((runner.address, runner.port), timeout=10)
        with context.wrap_socket(plain, server_hostname=server_name("run1")) as tls:  # noqa: SIM117
            with pytest.raises(
                ssl.SSLError, match="UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_REQUIRED|DECRYPT_ERROR"
            ):
                tls.recv(100)
    assert "No entries" in site.machines.run("run1", "journalctl --unit receptor.service").stdout
    assert site.machines.run("run1", "ss -Hltnp | grep -c receptor").stdout.strip() == "1"


def test_no_secret_is_on_a_runner(site: Site, folder: Path) -> None:
    assert search(site, "run1", folder) == ""
    assert site.machines.run("run1", "find /run/cluster-runner/units -type f").stdout == ""
    assert site.machines.run("run1", "findmnt -no FSTYPE -T /run/cluster-runner").stdout.strip() == "tmpfs"
    site.machines.engine.run("cp", str(site.machines.key), f"{site.machines.name}-run1:/var/planted")
    assert search(site, "run1", folder, "grep -rlFf - /var; rm /var/planted") == "/var/planted\n"


def distance_costs(site: Site, machine: str, folder: Path) -> float:
    """Print the times of `up --full` without and with 100 ms to a machine, and return the median ratio."""

    def seconds() -> float:
        assert (done := cluster("up", folder, "--full")).code == 0, done
        return round(done.seconds, 1)

    pairs = []
    for _ in range(3):  # in turns, because the load of this machine changes
        near = seconds()
        with runner_sites.far_away(site, machine, 100):
            start_time = time.monotonic()
            socket.create_connection((site.machines.addresses[machine], 22), timeout=5).close()
            assert time.monotonic() - start_time >= 0.1
            pairs.append((near, seconds()))
    print(f"seconds without and with 100 ms to {machine}: {pairs}; load {os.getloadavg()[1]:.1f}")
    return median(far / near for near, far in pairs)


def test_a_runner_hides_the_distance(site: Site, folder: Path, tmp_path: Path) -> None:
    direct = {key: value for key, value in site.topology().items() if key != "runners"}
    (tmp_path / "topology.yml").write_text(yaml.safe_dump(direct | SERVICES))
    (tmp_path / "secrets.yml").write_bytes((folder / "secrets.yml").read_bytes())
    with_runner = distance_costs(site, "run1", folder)
    with runner_sites.direct_access(site):
        assert with_runner < distance_costs(site, "web1", tmp_path)


def test_another_runner_continues_after_one_is_killed(site: Site, folder: Path) -> None:
    (folder / "topology.yml").write_text(
        yaml.safe_dump(site.topology() | SERVICES | {"system": {"packages": ["tree"]}})
    )

    done = call_at_stage("base", ["up", folder], lambda: site.machines.kill("run1"), timeout=400)

    assert (done.code, "lost the job on the runner run1" in done.err) == (0, True), done
    assert "locks to expire" in done.err
    assert site.machines.run("web1", "tree --version").returncode == 0
    assert history(folder, "started")[-1]["who"].endswith("@run2")
    print(f"finished after {done.seconds:.0f} s")


def test_a_site_without_runners_is_unreachable(site: Site, folder: Path) -> None:
    site.machines.kill("run2")
    done = cluster("status", folder, "-o", "json")
    assert (done.code, done.json["error"]["what"], done.seconds < 15) == (4, "no runner is reachable", True), done
