"""Tests of the exporter for MySQL and MariaDB."""

import metrics_client
import sandbox
import units

COLLECT = {
    "sandbox": sandbox.question("prometheus-mysqld-exporter"),
    "service": units.state("prometheus-mysqld-exporter"),
    "metrics": metrics_client.question("mysqld_exporter", "/metrics"),
    "rows": "runuser -u prometheus -- sh -c '$(command -v mariadb || command -v mysql) "
    '--no-defaults --loose-skip-ssl -BN -e "SELECT COUNT(*) FROM mysql.user"\'',
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_clients_without_a_certificate_are_refused(observed):
    assert metrics_client.anonymous_result(observed["metrics"]) == "refused"


def test_exporter_can_log_in_to_the_server(observed):
    assert "mysql_up 1" in metrics_client.lines(observed["metrics"])


def test_metrics_include_connections(observed):
    rows = [
        row
        for row in metrics_client.lines(observed["metrics"])
        if row.startswith("mysql_global_status_threads_connected")
    ]
    assert rows


def test_exporter_cannot_read_tables(observed):
    assert observed["rows"].rc != 0
    assert "denied" in observed["rows"].stderr


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
