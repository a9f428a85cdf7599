"""Tests of a standby node: it runs a delayed replica of each database, and accepts no clients from the network."""

import json

import sandbox

PROGRAM = "python3 -IB /usr/local/lib/cluster/standby"


def for_each_database(command):
    """Return a question for COLLECT that runs a command for each database, with a heading before each output."""
    return lambda node: "; ".join(
        f"echo '# {database['name']}'; {command.format(database['name'])}"
        for database in node.vars["standby_databases"]
    )


COLLECT = {
    "look": f"{PROGRAM} look",
    "masked": "systemctl is-enabled mariadb.service mariadb.socket mariadb-extra.socket",
    "units": for_each_database("systemctl is-active mariadb@{0} cluster-standby@{0}"),
    "boot": for_each_database("systemctl is-enabled mariadb@{0} cluster-standby@{0}"),
    "variables": for_each_database(
        "mariadb --no-defaults --skip-ssl --socket=/run/mysqld/{}.sock -BN -e 'SHOW GLOBAL VARIABLES'"
    ),
    "source": for_each_database(
        "mariadb --no-defaults --skip-ssl --socket=/run/mysqld/{}.sock -e 'SHOW SLAVE STATUS\\G'"
    ),
    "places": for_each_database("stat --format=%a:%U /var/lib/cluster-standby/{}"),
    "secret": "stat --format=%a:%U:%G /etc/cluster/standby.json",
    "listens": "ss -Hlntp | grep mariadbd || true",
    "follower": lambda node: sandbox.question(f"cluster-standby@{node.vars['standby_databases'][0]['name']}"),
    "server": lambda node: sandbox.question(f"mariadb@{node.vars['standby_databases'][0]['name']}"),
}
EXPECTED_SETTINGS = {
    "skip_networking": "ON",
    "read_only": "ON",
    "log_bin": "OFF",
    "gtid_strict_mode": "ON",
    "event_scheduler": "OFF",
    "rpl_semi_sync_slave_enabled": "OFF",
    "rpl_semi_sync_master_enabled": "OFF",
}


def by_database(outcome):
    """Return the output lines of each database."""
    sections = {}
    for line in outcome.stdout.splitlines():
        if line.startswith("# "):
            lines = sections[line[2:]] = []
        else:
            lines.append(line)
    return sections


def test_standby_follows_with_its_delay(node, observed):
    states = json.loads(observed["look"].stdout)
    assert set(states) == {database["name"] for database in node.vars["standby_databases"]}
    for database in node.vars["standby_databases"]:
        row = states[database["name"]]
        assert row["io"] == "Yes", row["why"]
        assert row["sql"] == "Yes" or row["held"], row["why"]
        assert row["delay"] == database["delay"]
        assert row["follows"] in {member["name"] for member in database["nodes"]}


def test_service_runs_and_starts_at_boot(observed):
    for name, states in by_database(observed["units"]).items():
        assert states == ["active", "active"], name
    for name, states in by_database(observed["boot"]).items():
        assert states == ["enabled", "enabled"], name


def test_default_server_of_the_package_does_not_run(observed):
    assert set(observed["masked"].stdout.split()) == {"masked"}


def test_standby_is_read_only_and_replicates_asynchronously(observed):
    for name, lines in by_database(observed["variables"]).items():
        variables = dict(line.split("\t", 1) for line in lines if "\t" in line)
        assert {key: variables[key] for key in EXPECTED_SETTINGS} == EXPECTED_SETTINGS, name


def test_standby_does_not_listen_on_the_network(observed):
    assert observed["listens"].stdout == ""


def test_standby_verifies_the_certificate_of_its_source(observed):
    for name, lines in by_database(observed["source"]).items():
        text = "\n".join(lines)
        assert "Master_SSL_Allowed: Yes" in text, name
        assert "Master_SSL_Verify_Server_Cert: Yes" in text, name
        assert "Using_Gtid: Slave_Pos" in text, name


def test_password_and_data_are_readable_by_the_server_only(observed):
    assert observed["secret"].stdout.strip() == "640:root:mysql"
    assert {line for lines in by_database(observed["places"]).values() for line in lines} == {"700:mysql"}


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["follower"], 2.4)
    sandbox.check_exposure(observed["server"], 3.4)
