"""A cache at two sites: a failover stays within its site. Only a command moves the primary to the other site.

`make drill` runs this module.
"""

import time
from collections.abc import Iterator

import pytest

from cluster_node.redis.connection import AnswerError
from tests.figures import report_outage

from .conftest import running_lab
from .support.cache_writers import Writers
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .test_caches import PORT, Cache, application_login, up

pytestmark = only_in_drills

ADDRESSES = {"east": "10.89.164.100", "west": "10.89.164.101"}
TOPOLOGY = f"""
name: e2e-cache-sites
provider: podman
lab: {{distance: {{round_trip: 20ms}}}}
network: {{subnet: 10.89.164.0/24}}
nodes:
  east[1:2]: {{site: east}}
  west[1:2]: {{site: west}}
  witness1: {{site: north}}
load_balancers:
  east: {{nodes: [east1, east2], virtual_ips: [{{address: {ADDRESSES["east"]}}}]}}
  west: {{nodes: [west1, west2], virtual_ips: [{{address: {ADDRESSES["west"]}}}]}}
caches:
  sessions:
    nodes: [east1, east2, west1, west2]
    sentinels: [east1, east2, west1, west2, witness1]
    through: east
    second_site: {{site: west, through: west}}
    memory: 64m
    accounts: {{shop: {{}}}}
"""
PAUSE, GAP_SECONDS = 0.2, 5


@pytest.fixture(scope="module")
def cache(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cache]:
    with running_lab(tmp_path_factory.mktemp("cache-sites"), TOPOLOGY) as stack:
        yield Cache(stack, application_login(stack), ADDRESSES["west"])


def run(cache, *args):
    done = cluster(*args, "-C", cache.stack.folder, timeout=300)
    assert done.code == 0, done
    return done


def settle(cache):
    def is_complete():
        return all(node["state"] in ("primary", "replica") for node in cache.state()["nodes"].values())

    wait_for("every cache node to be a primary or a replica", is_complete, 120, every=1)
    cache.stack.settle(120)


def test_switching_sites_and_back_loses_no_write(cache):
    for site in ("west", "east"):
        with Writers(ADDRESSES["east"], PORT, cache.login, 0, PAUSE) as writers:
            run(cache, "site", "switch", site)
            writers.wait_for_writes()
        report_outage(f"cache, switch to {site}: gap", writers.gap, aim=GAP_SECONDS)
        assert (cache.primary()[:4], writers.lost()) == (site, [])
        settle(cache)
        assert up(cache.stack).json["changed"] == 0


def test_a_failover_stays_within_its_site(cache):
    old = cache.primary()
    with Writers(ADDRESSES["west"], PORT, cache.login, 2, PAUSE) as writers:
        cache.stack.lab.kill(old)
        wait_for("another cache node to become the primary", lambda: cache.primary() != old, 60, every=1)
        writers.wait_for_writes()
    assert cache.primary().startswith("east")
    cache.stack.lab.start(old)
    settle(cache)


def test_an_isolated_site_refuses_writes_and_saves_its_unreplicated_keys(cache):
    old, east = cache.primary(), Cache(cache.stack, cache.login, ADDRESSES["east"])
    cache.call("DEL", "only-at-east")
    cache.call("SET", "before-the-cut", "1")
    run(cache, "site", "cut", "east")
    east.call("SET", "only-at-east", "1")
    time.sleep(15)
    assert cache.state()["nodes"]["west1"]["state"] == "disconnected", (
        "west1 is not reported as disconnected after the cut: Sentinel may have promoted it"
    )
    with pytest.raises(AnswerError, match="NOREPLICAS"):
        east.call("SET", "too-late", "1")
    start = time.monotonic()
    print(run(cache, "site", "promote", "west", "--yes").err)
    with Writers(ADDRESSES["west"], PORT, cache.login, 1, PAUSE) as writers:
        print(f"promotion: first write after {writers.acknowledged[0][0] - start:.1f} s")
        run(cache, "site", "reconnect")
        settle(cache)
    assert (cache.primary()[:4], writers.lost()) == ("west", [])
    assert east.call("MGET", "before-the-cut", "only-at-east") == ["1", None]
    cache.stack.on(old, "grep -q only-at-east /var/lib/cluster-cache/sessions.before-*/dump.rdb")


def test_a_lost_site_does_not_start_as_the_primary_while_it_is_cut_off(cache):
    run(cache, "site", "switch", "west")
    old, nodes = cache.primary(), ("west1", "west2")
    run(cache, "site", "cut", "west")
    for node in nodes:
        cache.stack.lab.kill(node)
    wait_for(
        "east1 to be reported as disconnected",
        lambda: cache.state()["nodes"]["east1"]["state"] == "disconnected",
        30,
        every=1,
    )
    run(cache, "site", "promote", "east", "--yes")
    for node in nodes:
        cache.stack.lab.start(node)
    journal = ["journalctl", "--boot", "--unit=cluster-cache"]
    wait_for(
        "the old primary to log that the other site may have taken over",
        lambda: "may have taken over" in cache.stack.peek.run(old, journal).stdout,
        120,
        every=1,
    )
    run(cache, "site", "reconnect")
    settle(cache)
    assert cache.primary().startswith("east")
