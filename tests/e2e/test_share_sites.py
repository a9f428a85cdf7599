"""A share at two sites: one accepts writes, and the other copies the files. No file is lost when they swap roles.

`make drill` runs this module. It takes about 25 minutes.
"""

import random
import re
import shutil
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest

from tests.figures import report_outage

from .conftest import Stack, lab_folder
from .support.alert_receiver import Receiver, alerting_lab, wait_until_resolved
from .support.command import cluster, interrupt, wait_for
from .support.data_tier import SEED, only_in_drills
from .support.file_writers import CLIENTS, MOUNT, Writers
from .support.site_topologies import EXAMPLE
from .support.two_sites import OTHER_SITE

pytestmark = only_in_drills

NETWORK = "10.89.168"
ONE_SITE = f"""
name: e2e-share-sites
provider: podman
lab: {{distance: {{round_trip: 20ms}}}}
network: {{subnet: {NETWORK}.0/24}}
nodes:
  east[1:3]: {{site: east}}
  west[1:3]: {{site: west}}
  witness1: {{site: north}}
shares:
  uploads:
    nodes: [east1, east2, east3]
    mount: {{path: {MOUNT}, nodes: [east2]}}
"""
TWO_SITES = f"""{ONE_SITE}\
  uploads-west:
    second_site: {{of: uploads, witness: witness1, hook: announce.sh, interval: 2s, max_lag: 30s}}
    nodes: [west1, west2]
    arbiter: west3
    mount: {{path: {MOUNT}, nodes: [west2]}}
"""
MONITORING = f"""\
monitoring:
  nodes: [witness1]
  interval: 2s
  patience: 4s
  receivers: {{here: {{webhook: {{url: "http://{NETWORK}.1:PORT/hook", token: hook_token}}}}}}
"""
NAMES = {"east": "uploads", "west": "uploads-west"}
NODES = {site: [f"{site}{number}" for number in (1, 2, 3)] for site in NAMES}
GAP_SECONDS, PROMOTION_SECONDS = 10, 60
CREATE_UNUSUAL_FILES = f"""set -e; rm -rf {MOUNT}/kinds; mkdir -p {MOUNT}/kinds/empty; cd {MOUNT}/kinds
echo text > file; chown 1234:4321 file; chmod 640 file; ln file link; ln -s /etc/passwd symbolic; mkfifo pipe
chmod 2775 empty; truncate -s 20M sparse; head -c 30M /dev/urandom > large; echo > "$(printf 'line\\nbreak \\377')"
python3 -c 'import os; os.setxattr("file", "user.note", b"kept")'
"""
DESCRIBE_FILES = f"""cd {MOUNT}/kinds; sleep 2; {{
find . -printf '%p %y %m %U %G %T@ %l\\n' | sort; stat -c %h file; find . -type f -exec sha256sum {{}} + | sort
python3 -c 'import os; print(os.getxattr("file", "user.note"))'; }} | cat -v
"""


@dataclass
class Sites:
    """A lab with a share at two sites."""

    stack: Stack

    def run(self, *args):
        done = cluster(*args, "-C", self.stack.folder, timeout=600)
        assert done.code == 0, done
        return done

    def up(self, text=None, *options):
        if text:
            (self.stack.folder / "topology.yml").write_text(text)
        done = cluster("up", self.stack.folder, "--yes", "-o", "json", *options, timeout=900)
        assert done.code == 0, done
        return done

    def state(self):
        return self.stack.status()["sites"]["uploads"]

    def is_writable(self, site):
        return "yes" in self.stack.on(CLIENTS[site], f"timeout 10 touch {MOUNT}/probe && echo yes; true")

    def wait_for_copy(self):
        """Wait until the passive site has all files that the active site has now."""
        start = time.monotonic()

        def is_copied():
            elapsed, delay = time.monotonic() - start, self.state()["delay_seconds"]
            return delay is not None and delay < elapsed - 2

        return wait_for("the other site to have all current files", is_copied, 300, every=1)

    def on_all(self, site, action):
        with ThreadPoolExecutor() as pool:
            list(pool.map(action, NODES[site]))


@pytest.fixture(scope="module")
def sites(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sites]:
    """Add a second site to a share while clients write, and check that no write fails."""
    folder = tmp_path_factory.mktemp("share-sites")
    lab_folder(folder).mkdir(exist_ok=True, parents=True)
    shutil.copy(EXAMPLE / "announce.sh", lab_folder(folder))
    with alerting_lab(receiver, folder, ONE_SITE) as stack:
        stack.on("east2", CREATE_UNUSUAL_FILES)
        writers = Writers(stack)
        writers.start("east", ["east"])
        Sites(stack).up(TWO_SITES)
        writers.stop("east")
        assert {result for _, _, result in writers.attempts("east")} == {"ok"}
        yield Sites(stack)


def switch(sites, target, run):
    """Switch under load, and report the longest time without a write."""
    writers = Writers(sites.stack)
    writers.start(OTHER_SITE[target])
    run("site", "switch", target)
    writers.wait_for_more(target)
    writers.stop(*CLIENTS)
    before, after = writers.acknowledged(OTHER_SITE[target]), writers.acknowledged(target)
    report_outage(f"share, switch to {target}: gap", writers.gap(), aim=GAP_SECONDS)
    assert max(before.values()) < min(after.values())
    sites.wait_for_copy()
    assert all({*before, *after} <= writers.complete(site) for site in CLIENTS)
    assert NAMES[target] in (sites.stack.folder / "active-uploads.txt").read_text().split()


def lose_site(sites, lost, run):
    """Cut a site off from the network, kill its nodes while clients write to it, and promote the other site.

    Return the clients.
    """
    writers = Writers(sites.stack)
    writers.start(lost)
    sites.wait_for_copy()
    sites.run("site", "cut", lost)
    writers.wait_for_more(lost, 10)
    sites.on_all(lost, sites.stack.lab.kill)
    start = time.time()
    output = run("site", "promote", OTHER_SITE[lost], "--yes").err
    writers.wait_for_more(OTHER_SITE[lost], 10)
    writers.stop(OTHER_SITE[lost])
    seconds = min(writers.acknowledged(OTHER_SITE[lost]).values()) - start
    report_outage("share: first write after a promotion", seconds, aim=PROMOTION_SECONDS)
    print(*re.findall("missing: .*", output))
    return writers


def rejoin_site(sites, lost, writers, run):
    """Start the lost site, and check that it stays read-only.

    Then check that `site rejoin` sets aside the acknowledged files that never reached the active site.
    """
    active = OTHER_SITE[lost]
    sites.on_all(lost, sites.stack.lab.start)
    check_mount = f"mountpoint -q {MOUNT} && ls {MOUNT}/kinds"
    wait_for(
        "the share to be mounted at the restarted site",
        lambda: sites.stack.peek.run(CLIENTS[lost], ["sh", "-c", check_mount]).stdout,
        120,
        every=1,
    )
    time.sleep(5)
    assert not sites.is_writable(lost)
    missing = set(writers.acknowledged(lost)) - writers.complete(active)
    assert missing, "the active site has every acknowledged file, so the cut left no files to save"
    sites.run("site", "reconnect")
    run("site", "rejoin", lost)
    saved = sites.run("site", "writes", lost, "-o", "json").json["saved"][0]
    listed = {path.rpartition("/")[2] for path in saved["files"] if path.startswith("writes/")}
    print(f"return of {lost}: {len(missing)} acknowledged files were missing, {len(listed)} files are listed")
    assert missing <= listed
    assert missing <= writers.complete(lost, saved["folder"])
    assert len(listed - missing) <= 16, "more extra files are listed than could have been in progress at the cut"
    sites.wait_for_copy()
    assert writers.complete(lost) == writers.complete(active)


def test_the_second_site_has_the_same_files_and_refuses_writes(sites):
    sites.wait_for_copy()
    assert sites.stack.on("west2", DESCRIBE_FILES) == sites.stack.on("east2", DESCRIBE_FILES)
    assert (sites.is_writable("east"), sites.is_writable("west")) == (True, False)


def test_switching_sites_and_back_loses_no_file_and_sets_none_aside(sites):
    for target in ("west", "east"):
        switch(sites, target, sites.run)
    assert sites.state()["saved"] == {}


@pytest.mark.parametrize("cycle", range(5))
def test_a_site_is_lost_and_comes_back_without_losing_a_file(sites, cycle):
    rng = random.Random(f"{SEED} {cycle}")
    interrupted = ("switch", "promote", "rejoin", "switch", "promote")[cycle]

    def run(*args):
        if args[1] == interrupted:
            interrupt(rng.uniform(0.5, 15 if interrupted == "promote" else 4), *args, "-C", sites.stack.folder)
        return sites.run(*args)

    switch(sites, "west", run)
    writers = lose_site(sites, "west", run)
    rejoin_site(sites, "west", writers, run)


def test_copying_continues_when_its_receiver_or_its_source_dies(sites):
    writers = Writers(sites.stack)
    writers.start("east", ["east"])
    for role, node in (("receiver", "west1"), ("source", "east1")):
        wait_for(f"{node} as the {role}", lambda: sites.state()[role] == node, 60, every=1)  # noqa: B023
        sites.stack.lab.kill(node)
        print(f"{role} {node} killed: a new copy was complete after {sites.wait_for_copy():.1f} s")
        sites.stack.lab.start(node)
        wait_for(
            "west1 to be the receiver again",
            lambda: sites.stack.status()["sites"]["uploads"]["receiver"] == "west1",
            120,
            every=1,
        )
    writers.stop("east")
    sites.stack.settle(180)
    sites.wait_for_copy()
    assert {result for _, _, result in writers.attempts("east")} == {"ok"}
    assert set(writers.acknowledged("east")) <= writers.complete("west")


def test_a_switch_needs_only_a_majority_of_each_site(sites):
    """A site switch must succeed although one node of the old site, east3, does not take part.

    The test stops the services that would make the GlusterFS brick of east3 read-only, so that brick stays
    writable.
    """
    sites.stack.on("east3", "systemctl stop cluster-share-lease cluster-sites")
    wait_for(
        "`site switch --dry-run` to report the stopped services of east3",
        lambda: "east3: cl" in sites.run("site", "switch", "west", "--dry-run").err,
        30,
    )
    switch(sites, "west", sites.run)
    sites.stack.on("east3", "systemctl start cluster-share-lease cluster-sites")
    sites.stack.settle(180)
    sites.run("site", "switch", "east")


def test_a_site_that_is_cut_off_stops_by_itself_and_continues_afterwards(sites):
    sites.wait_for_copy()
    sites.run("site", "cut", "east")
    print(
        f"east took no writes {wait_for('read-only east', lambda: not sites.is_writable('east'), 20):.1f} s later"
    )
    assert not sites.is_writable("west")
    sites.run("site", "reconnect")
    wait_for("east to accept writes again", lambda: sites.is_writable("east"), 30)


def test_the_lease_ends_even_if_the_service_hangs(sites):
    send_signal = "systemctl kill --kill-whom=main --signal={} cluster-sites"
    sites.on_all("east", lambda node: sites.stack.on(node, send_signal.format("STOP")))
    wait_for("east to refuse writes", lambda: not sites.is_writable("east"), 13)
    sites.on_all("east", lambda node: sites.stack.on(node, send_signal.format("CONT")))
    wait_for("east to accept writes again", lambda: sites.is_writable("east"), 30)


def test_a_second_up_changes_nothing_whichever_site_is_active(sites):
    for target in ("west", "east"):
        sites.stack.settle(120)
        sites.run("site", "switch", target)
        assert sites.up(None, "--full").json["changed"] == 0
        assert sites.state()["writable"] == [NAMES[target]]


def test_an_active_site_that_has_lost_its_files_does_not_erase_the_other_one(sites):
    sites.wait_for_copy()
    before = sites.stack.on("west2", DESCRIBE_FILES)
    erase = (
        "systemctl stop glusterd; cd /var/lib/cluster-shares/uploads/brick; rm -rf ./* .cluster-site .glusterfs*; "
        """python3 -c 'import os; os.removexattr(".", "trusted.cluster-site")'"""
    )
    for command in (erase, "mkdir -p /var/lib/cluster-shares/uploads/brick/.glusterfs; systemctl start glusterd"):
        sites.on_all("east", lambda node: sites.stack.on(node, command))  # noqa: B023
    wait_for(
        "the status to report that east lost its data",
        lambda: "lost" in sites.state()["why"]["uploads"],
        60,
        every=1,
    )
    assert not sites.is_writable("east")
    assert sites.stack.on("west2", DESCRIBE_FILES) == before
    sites.run("site", "promote", "west", "--yes")
    sites.run("site", "rejoin", "east")
    sites.run("site", "switch", "east")
    assert sites.stack.on("east2", DESCRIBE_FILES) == before


def test_a_lost_site_fires_alerts(sites, receiver):
    sites.up(TWO_SITES + MONITORING.replace("PORT", str(receiver.port)))
    alerts = {("ShareSiteNotFollowing", "uploads"), ("ShareSiteLagging", "uploads")}
    sites.on_all("east", lambda node: sites.stack.on(node, "systemctl stop glusterd"))
    receiver.wait_for_status(alerts, "firing", 120)
    sites.on_all("east", lambda node: sites.stack.on(node, "systemctl start glusterd"))
    sites.wait_for_copy()
    wait_until_resolved(receiver, alerts)


def test_the_second_site_can_be_removed_unless_it_is_active(sites):
    sites.run("site", "switch", "west")
    sites.wait_for_copy()
    (sites.stack.folder / "topology.yml").write_text(ONE_SITE)
    assert "is only a copy of uploads-west" in cluster("up", sites.stack.folder, "--yes").err
    (sites.stack.folder / "topology.yml").write_text(TWO_SITES)
    sites.run("site", "switch", "east")
    sites.up(ONE_SITE, "--accept-loss", "shares.uploads-west")
    assert sites.is_writable("east")
    sites.stack.on("west1", "test -s /var/lib/cluster-shares/uploads-west/brick/kinds/file")
