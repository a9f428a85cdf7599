"""A database at two sites: a planned switch, a disaster, the return of the lost site, and the switch back.

`make test` runs one such cycle with two data nodes and an arbiter per site. No other test shows that replication
between sites loses no write. `make drill` uses inventories/two-sites in each replication mode. It runs five
cycles, and interrupts one command in each cycle. It also tests faults of single nodes, faults of the link between
the sites, and a restore.

The test clients record the outcome of each write in a "ledger" (cluster_node/database/ledger.py).
"""

import random
import shutil
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

import pytest

from cluster_node.drill.verdict import OK, UNKNOWN
from tests.figures import report, report_outage

from .conftest import lab_folder, running_lab
from .support import following_cost
from .support.command import CLUSTER, cluster, wait_for
from .support.data_tier import DRILL, SEED, only_in_drills
from .support.lean import with_slow_vrrp, without_hardening
from .support.site_topologies import EXAMPLE, MODES, SMALL, example_with
from .support.two_sites import DATABASE_NAMES, OTHER_SITE, ROWS, TwoSites
from .support.variants import chosen

# Variants: galera group replicas mysql
GAP_SECONDS, PROMOTION_SECONDS = 5, 60
CYCLES = 5 if DRILL else 1


@pytest.fixture(scope="module", params=chosen({name: name for name in MODES}) if DRILL else ["small"])
def sites(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[TwoSites]:
    folder = lab_folder(tmp_path_factory.mktemp(f"sites-{request.param}"))
    folder.mkdir(exist_ok=True, parents=True)
    shutil.copy(EXAMPLE / "announce.sh", folder)
    with running_lab(
        folder, example_with(request.param) if DRILL else with_slow_vrrp(without_hardening(SMALL))
    ) as stack:
        yield TwoSites(stack, tmp_path_factory.mktemp("ledgers"))


@pytest.fixture(autouse=True)
def east_is_active(sites):
    """Switch back to east if an earlier test failed while west was active."""
    if DRILL and sites.state()["active"] != "main":
        sites.run("site", "switch", "east")


def switch(sites, target, run):
    """Switch sites while clients write at the old active site. Report the longest time without a write."""
    with sites.ledger(OTHER_SITE[target]) as ledger:
        run("site", "switch", target)
        ledger.wait_for(ROWS, 60)
    verdict = sites.verdict(ledger)
    report_outage(f"{sites.mode}, switch to {target}: gap", verdict.gap, aim=GAP_SECONDS)
    assert verdict.good, verdict.summary
    assert (sites.is_writable(target), sites.is_writable(OTHER_SITE[target])) == (True, False)
    assert f"A {sites.addresses[target]}" in (sites.stack.folder / "dns-update-main.txt").read_text()


def lose_site(sites, lost, run):
    """Cut a site off from the network, kill its nodes while clients write to it, and promote the other site.

    Return the ledger of writes.
    """
    with sites.ledger(lost) as ledger:
        sites.run("site", "cut", lost)
        ledger.wait_for(20, 30)
        sites.kill(lost)
    start = time.monotonic()
    output = run("site", "promote", OTHER_SITE[lost], "--yes").err
    seconds = sites.seconds_until_writes(OTHER_SITE[lost], start)
    report_outage(f"{sites.mode}: first write after a promotion", seconds, aim=PROMOTION_SECONDS)
    print(*(line for line in output.splitlines() if line.startswith("missing")))
    return ledger


def rejoin_site(sites, lost, ledger, run):
    """Start the lost site, and check the file that `cluster site rejoin` writes.

    The file must contain exactly the writes that the active site lacks, and it must be possible to replay it.
    """
    active, records = OTHER_SITE[lost], ledger.records()
    present = {row.number for rows in sites.rows(ledger.table, active).values() for row in rows}
    missing = {record.number for record in records if record.kind == OK} - present
    assert missing, "the active site has every acknowledged write, so the cut left no writes to save"
    sites.start(lost)
    sites.wait_for_reports(lost)
    assert not sites.is_writable(lost)
    sites.run("site", "reconnect")
    run("site", "rejoin", lost, "--yes")
    text, listed = sites.saved_rows(lost, ledger.table)
    print(f"return of {lost}: {len(missing)} acknowledged rows were missing, {len(listed)} rows are listed")
    assert len(listed) == len(set(listed))
    assert (
        missing
        <= set(listed)
        <= missing | {record.number for record in records if record.kind == UNKNOWN} - present
    )
    args = [CLUSTER, "db", "shell", DATABASE_NAMES[active], "-C", sites.stack.folder]
    subprocess.run(args, input=text, text=True, check=True)
    verdict = sites.verdict(ledger)
    assert verdict.good, verdict.summary


@pytest.mark.parametrize("cycle", range(CYCLES))
def test_a_site_is_lost_and_comes_back_without_losing_a_write(sites, cycle):
    rng = random.Random(f"{SEED} {cycle}")
    interrupted = ("rejoin", "switch", "promote", "rejoin", "rejoin")[cycle] if DRILL else ""
    max_delay = {"switch": 6, "promote": 20, "rejoin": 60}

    def run(*args):
        return (
            sites.interrupted(rng, max_delay[interrupted], *args) if args[1] == interrupted else sites.run(*args)
        )

    if DRILL:
        switch(sites, "west", run)
    lost = "west" if DRILL else "east"
    ledger = lose_site(sites, lost, run)
    rejoin_site(sites, lost, ledger, run)
    if not DRILL:
        switch(sites, "east", run)


@only_in_drills
def test_switching_sites_and_back_loses_no_write(sites):
    for target in ("west", "east"):
        switch(sites, target, sites.run)


@only_in_drills
def test_replication_continues_when_its_receiver_or_its_source_dies(sites):
    with sites.ledger("east") as ledger:
        for role in ("receiver", "source"):
            node = sites.state()[role]
            sites.stack.lab.kill(node)
            if role == "receiver" and sites.mode == "replication":
                sites.run("failover", "main-west", "--yes")
            seconds = wait_for(f"another {role}", lambda: sites.state()[role] not in (None, node), 90, every=1)  # noqa: B023
            print(f"{role} {node} killed: replication continued within {seconds:.1f} s")
            ledger.wait_for(ROWS, 60)
            sites.stack.lab.start(node)
            if role == "receiver" and sites.mode == "replication":
                sites.wait_for_reports("west")
                sites.run("rejoin", node, "--yes")
            sites.stack.settle(240)
    verdict = sites.verdict(ledger)
    assert verdict.good, verdict.summary
    for target in ("west", "east"):  # after a crash, a node must still assign the same GTIDs as its peers
        switch(sites, target, sites.run)


@only_in_drills
def test_a_new_table_arrives_although_a_backup_pauses_the_receiver(sites):
    if sites.mode != "galera":
        pytest.skip("only Galera refuses schema changes during a backup")
    pause = "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT; DO SLEEP(10); BACKUP STAGE END"
    with ThreadPoolExecutor(1) as pool:
        pool.submit(sites.sql, sites.state()["receiver"], pause)
        time.sleep(1)
        with sites.ledger("east") as ledger:
            wait_for("replication to stop", lambda: sites.state()["receiver"] is None, 10, every=0.5)
            assert not sites.state()["needs_copy"]
            sites.run("site", "switch", "west")
    verdict = sites.verdict(ledger)
    assert verdict.good, verdict.summary


@only_in_drills
def test_each_site_can_move_its_primary(sites):
    with sites.ledger("east") as ledger:
        for name in DATABASE_NAMES.values() if sites.mode != "galera" else ["main"]:
            sites.run("switchover", name)
            ledger.wait_for(ROWS, 60)
    verdict = sites.verdict(ledger)
    print(f"switchover at each site: longest gap {verdict.gap:.2f} s, {verdict.summary}")
    assert verdict.good, verdict.summary


@only_in_drills
def test_the_primaries_of_both_sites_hand_over_before_they_restart(sites):
    if sites.mode != "group_replication":
        pytest.skip("the test is about MySQL groups")
    path = sites.stack.folder / "topology.yml"
    path.write_text(path.read_text().replace("\n  main:\n", "\n  main:\n    settings: {back_log: 90}\n"))
    with sites.ledger("east") as ledger:
        done = cluster("up", sites.stack.folder, "--no-verify", timeout=900)
        ledger.wait_for(ROWS, 60)
    verdict = sites.verdict(ledger)
    report_outage("restart of both sites: gap", verdict.gap, aim=GAP_SECONDS)
    assert done.code == 0, done
    assert "no other node took over" not in done.out + done.err
    assert {sites.sql(node, "SELECT @@back_log").strip() for node in ("east1", "west1")} == {"90"}
    assert verdict.good, verdict.summary


@only_in_drills
def test_the_other_site_keeps_replicating_when_the_primary_dies(sites):
    with sites.ledger("east") as ledger:
        node = sites.stack.status()["databases"]["main"]["primary"]
        sites.stack.lab.kill(node)
        if sites.mode == "replication":
            sites.run("failover", "main", "--yes")
        ledger.wait_for(ROWS, 60)
        sites.stack.lab.start(node)
        if sites.mode == "replication":
            sites.wait_for_reports("east")
            sites.run("rejoin", node, "--yes")
    verdict = sites.verdict(ledger)
    print(f"primary {node} killed: longest gap {verdict.gap:.2f} s, {verdict.summary}")
    assert verdict.good, verdict.summary


@only_in_drills
def test_a_site_that_is_cut_off_stops_by_itself_and_continues_afterwards(sites):
    with sites.ledger("east") as ledger:
        sites.run("site", "cut", "east")
        seconds = wait_for("east to stop", lambda: not sites.is_writable("east"), 20)
        print(f"east took no writes {seconds:.1f} s after the cut")
        assert not sites.is_writable("west")
        sites.run("site", "reconnect")
        ledger.wait_for(ROWS, 60)
    verdict = sites.verdict(ledger)
    assert verdict.good, verdict.summary


@only_in_drills
@pytest.mark.parametrize("lost", ["west", "north"])
def test_the_active_site_continues_if_either_the_other_site_or_the_witness_is_cut_off(sites, lost):
    with sites.ledger("east") as ledger:
        sites.run("site", "cut", lost)
        ledger.run(15)
        sites.run("site", "reconnect")
    verdict = sites.verdict(ledger)
    assert verdict.good, verdict.summary
    report_outage(f"{sites.mode}, {lost} cut off: gap", verdict.gap, aim=GAP_SECONDS)


@only_in_drills
def test_a_second_up_changes_nothing_whichever_site_is_active(sites):
    for target in ("west", "east"):
        sites.run("site", "switch", target)
        done = cluster("up", sites.stack.folder, "-o", "json", timeout=900)
        assert (done.code, done.json["changed"]) == (0, 0), done
        assert sites.state()["writable"] == [DATABASE_NAMES[target]]


@only_in_drills
def test_both_sites_have_backups_and_the_other_site_gets_restored_data(sites):
    with sites.ledger("east") as earlier:
        for name in DATABASE_NAMES.values():
            sites.run("backup", "run", name)
    for name in DATABASE_NAMES.values():
        sites.run("backup", "verify", name)
    timestamp = datetime.now(UTC).isoformat(timespec="seconds")
    time.sleep(2)
    with sites.ledger("east") as later:
        later.run(15)  # the backup node fetches binary logs every 10 s
    sites.run("restore", "main", "--to", "cluster", "--at", timestamp, "--yes")
    wait_for("west to notice the restore", lambda: sites.state()["needs_copy"], 30, every=1)
    sites.run("site", "rejoin", "west", "--yes")
    sites.run("restore", "main", "--delete-previous", "--yes")
    verdict = sites.verdict(earlier)
    assert verdict.good, verdict.summary
    assert not any(sites.rows(later.table, *DATABASE_NAMES).values())


@only_in_drills
def test_effect_of_replication_on_the_active_site(sites):
    """Compare the throughput with and without replication to the second site.

    Keep this test last, because the second site needs minutes to apply the test's writes.
    """
    slowdown = 100 - 100 * following_cost.compare(sites)["equal_shares"]
    report(f"{sites.mode}: slowdown by a second site", slowdown, "%", aim=5)
