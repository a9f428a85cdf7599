"""Three sites from one design, two of them behind runners: a broken canary, killed rollouts, and the way back."""

# Needs: podman

import subprocess
import sys
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from .support import machines, runner_sites
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

AMS, FRA, SIN = NAMES = ("fleet-ams", "fleet-fra", "fleet-sin")
SUBNETS = {AMS: "10.89.204.0/26", FRA: "10.89.204.64/26", SIN: "10.89.204.128/26"}
RUNNERS = {FRA: ["run1"], SIN: ["run1", "run2"]}
DESIGN = "hardening: {enabled: false}\nweb:\n  shop: {nodes: [web1], site: site}\n"
BREAKS_THE_SITE = DESIGN.replace("site: site", 'site: site, config: "return 500;"')
PAGE = "python3 -c \"import urllib.request as r; print(r.urlopen('http://127.0.0.1/').read().decode(), end='')\""


@dataclass
class Fleet:
    folder: Path
    sites: dict[str, machines.Machines]

    def run(self, *arguments):
        done = cluster("fleet", *arguments, "-f", self.folder, "-o", "json", timeout=1800)
        print(done.err[-3000:], done.out, done.seconds)
        return done.code, done.json["clusters"]

    def results(self, *arguments):
        code, rows = self.run("up", *arguments)
        return code, [row["result"] for row in rows]

    def pages(self):
        return [site.run("web1", PAGE).stdout for site in self.sites.values()]

    def git(self, *arguments):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
        subprocess.run(["git", *identity, *arguments], cwd=self.folder, check=True, capture_output=True)

    @contextmanager
    def rollout_at_last_site(self, page):
        """Start the rollout of a new page, and yield its process once the last site's run has begun."""
        (self.folder / "site/index.html").write_text(page)
        command = [sys.executable, "-m", "cluster_cli.commands.main", "fleet", "up", "-f", self.folder]
        with (log := self.folder / "log").open("w") as file, subprocess.Popen(command, stderr=file) as process:
            wait_for("the last run", lambda: "contact  done" in log.read_text().partition(f"{SIN}: ")[2], 600)
            yield process
        print(log.read_text())


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    root = tmp_path_factory.mktemp("fleet")
    (root / "site").mkdir()
    (root / "site/index.html").write_text("first")
    (root / "design.yml").write_text(DESIGN)
    (root / "fleet.yml").write_text(f"clusters: [{', '.join(NAMES)}]\nwait: 2s\n")
    with ExitStack() as stack:
        stack.callback(machines.down, AMS)
        sites = {AMS: machines.up(AMS, SUBNETS[AMS], {"web1": runner_sites.RELEASE}, root / AMS)}
        topologies = {AMS: sites[AMS].topology()}
        for name, runners in RUNNERS.items():
            site = stack.enter_context(runner_sites.running(name, SUBNETS[name], root / name, ["web1"], runners))
            sites[name], topologies[name] = site.machines, site.topology()
        for name, topology in topologies.items():
            (root / name / "topology.yml").write_text(yaml.safe_dump(topology | {"extends": "../design.yml"}))
        result = Fleet(root, sites)
        for arguments in (["init"], ["add", "design.yml", "site"], ["commit", "-m", "First"]):
            result.git(*arguments)
        assert result.results() == (0, ["passed"] * 3)
        yield result


def test_all_come_from_one_design_and_each_has_its_own_secrets(fleet):
    assert fleet.pages() == ["first"] * 3
    keys = {cluster("secrets", "show", "-C", fleet.folder / name, "runners_authority").out for name in RUNNERS}
    assert len(keys) == 2


def test_a_change_that_breaks_the_canary_reaches_no_other(fleet):
    (fleet.folder / "design.yml").write_text(BREAKS_THE_SITE)
    (fleet.folder / "site/index.html").write_text("broken")
    try:
        assert fleet.results() == (1, ["failed", "not_started", "not_started"])
        assert fleet.pages()[1:] == ["first"] * 2
        assert [row["version"] for row in fleet.run("status")[1]] == ["partial", "differs", "differs"]
    finally:
        fleet.git("checkout", "design.yml", "site")


def test_a_good_change_reaches_all_although_the_command_is_killed(fleet):
    with fleet.rollout_at_last_site("second") as process:
        process.kill()
    assert fleet.results() == (0, ["passed_earlier", "passed", "passed"])
    assert fleet.pages() == ["second"] * 3


def test_a_good_change_reaches_all_although_a_runner_is_killed(fleet):
    with fleet.rollout_at_last_site("third") as process:
        fleet.sites[SIN].kill("run1")
    assert (process.returncode, fleet.pages()) == (0, ["third"] * 3)


def test_an_earlier_commit_is_the_way_back(fleet):
    assert fleet.results("--from", "HEAD") == (0, ["passed"] * 3)
    assert fleet.pages() == ["first"] * 3


def test_status_shows_drift_and_a_site_that_does_not_answer(fleet):
    fleet.git("checkout", "site")
    fleet.run("status", "--no-drift")
    assert not fleet.sites[FRA].run("web1", "echo '# by hand' >>/etc/nginx/nginx.conf").returncode
    fleet.sites[SIN].kill("run2")
    fleet.run("status", "--no-drift")
    print(cluster("fleet", "status", "-f", fleet.folder).out)
    code, rows = fleet.run("status")
    assert (code, [row["health"] for row in rows]) == (1, ["healthy", "healthy", "unknown"])
    assert [row["drift"] and "drifted" for row in rows] == [[], "drifted", None]
