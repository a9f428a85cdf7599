"""Tests of databases and shares with two sites: one site accepts writes, and the other replicates from it."""

import pytest
import sandbox
import units

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.site_reports import REPORT_DIRECTORY, Reports
from cluster_cli.services.sites.status import describe_pair, max_lag, replication_problems, write_problems
from cluster_cli.topology.site_pairs import all_pairs

SHOW_SOURCES = """mariadb --no-defaults --skip-ssl -E -e 'SHOW ALL SLAVES STATUS' ||
    mysql --no-defaults -E -e 'SHOW REPLICA STATUS' """
COLLECT = {
    "service": units.state("cluster-sites"),
    "reports": f"grep -r --include='*.json' '' {REPORT_DIRECTORY}",
    "source": f"({SHOW_SOURCES}) 2>/dev/null; true",
    "start": "my_print_defaults mariadbd 2>/dev/null; true",
    "secret": "stat --format=%a:%U /etc/cluster/sites.json",
    "sandbox": sandbox.question("cluster-sites"),
}


@pytest.fixture
def rows(pytestconfig, observed_on):
    """Return the state of each pair of sites. Omit a pair if some of its nodes are not being verified."""

    def report(node, name):
        lines = observed_on(node)["reports"].stdout.splitlines()
        return Outcome(
            0,
            next((line.partition(":")[2] for line in lines if line.startswith(f"{REPORT_DIRECTORY}/{name}.")), ""),
            "",
        )

    topology = pytestconfig.cluster_workspace.topology
    return {
        pair: describe_pair(Reports.parse(pair, {node: report(node, pair.first) for node in pair.nodes}))
        for pair in all_pairs(topology)
        if all("reports" in observed_on(node) for node in pair.nodes)
    }


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_only_the_active_site_accepts_writes(rows, fences):
    for pair, row in rows.items():
        for problem in write_problems(pair.first, row, fenced=row["active"] in fences):
            pytest.fail(f"{problem.text}. Next: {problem.command}", pytrace=False)


def test_the_other_site_follows(rows, pytestconfig, record_property):
    """The passive site replicates from the active site, and its lag is within the limit.

    If a share is still being copied to the passive site, the test passes and leaves a note. The reason is that the
    copying can still be in progress when `cluster up` runs the verification.
    """
    for pair, row in rows.items():
        limit = max_lag(pytestconfig.cluster_workspace.topology, pair, row["passive"])
        for problem in replication_problems(row, limit):
            if not (pair.is_share and row["receiver"]):
                pytest.fail(f"{problem.text}. Next: {problem.command}", pytrace=False)
            record_property("note", problem.text)


def test_server_starts_read_only(node, observed):
    if "galera_site" in node.vars:
        assert {"--read_only=ON", "--skip_slave_start=ON"} <= set(observed["start"].stdout.split())


def test_replication_verifies_the_certificate_of_its_source(observed):
    for source in observed["source"].stdout.split(". row ***"):
        if "_name: site\n" in source.lower():
            assert "_SSL_Allowed: Yes" in source
            assert "_SSL_Verify_Server_Cert: Yes" in source


def test_password_is_readable_by_root_only(observed):
    assert observed["secret"].stdout.strip() == "600:root"


def test_service_is_sandboxed(node, observed):
    """systemd's exposure rating of the service is within the limit.

    The limit is higher on nodes that copy a share between sites. There, the service must mount the share and
    access all files in it.
    """
    members = {member["name"] for pair in node.vars["sites_shares"] for member in pair["nodes"] if member["site"]}
    sandbox.check_exposure(observed["sandbox"], 4.5 if node.name in members else 2.4)
