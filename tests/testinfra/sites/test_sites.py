"""Tests of databases with two sites: one site takes the writes, and the other follows it."""

import pytest
import sandbox
import units

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.site_reports import REPORTS, Reports
from cluster_cli.services.sites.status import described, problems_of_following, problems_of_writes
from cluster_cli.topology.site_pairs import pairs

SOURCES = """mariadb --no-defaults --skip-ssl -E -e 'SHOW ALL SLAVES STATUS' ||
    mysql --no-defaults -E -e 'SHOW REPLICA STATUS' """
COLLECT = {
    "service": units.state("cluster-sites"),
    "reports": f"grep -r --include='*.json' '' {REPORTS}",
    "source": f"({SOURCES}) 2>/dev/null; true",
    "start": "my_print_defaults mariadbd 2>/dev/null; true",
    "secret": "stat --format=%a:%U /etc/cluster/sites.json",
    "sandbox": sandbox.ask("cluster-sites"),
}


@pytest.fixture
def rows(pytestconfig, observed_on):
    """Return the state of each pair of sites. A pair is left out unless this run verifies all its nodes."""

    def report(node, name):
        lines = observed_on(node)["reports"].stdout.splitlines()
        return Outcome(
            0, next((each.partition(":")[2] for each in lines if each.startswith(f"{REPORTS}/{name}.")), ""), ""
        )

    topology = pytestconfig.cluster_workspace.topology
    return {
        name: described(Reports.of(pair, {node: report(node, name) for node in pair.nodes}))
        for name, pair in pairs(topology).items()
        if all("reports" in observed_on(node) for node in pair.nodes)
    }


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_only_the_active_site_takes_writes(rows, fences):
    for name, row in rows.items():
        for problem in problems_of_writes(name, row, fenced=row["active"] in fences):
            pytest.fail(f"{problem.text}. Next: {problem.command}", pytrace=False)


def test_the_other_site_follows(rows, databases):
    for row in rows.values():
        for problem in problems_of_following(row, databases[row["passive"]].max_lag / 1000):
            pytest.fail(f"{problem.text}. Next: {problem.command}", pytrace=False)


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


def test_service_is_sandboxed(observed):
    sandbox.is_limited(observed["sandbox"], 2.4)
