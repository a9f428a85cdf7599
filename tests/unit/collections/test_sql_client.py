"""A server without a free connection is asked again, and is never taken for a stopped one."""

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import (
    mysql_server,
    running_settings,
)

REFUSED = (1, "", "ERROR 1040 (HY000): Too many connections\n")


class FullServer:
    """An Ansible module whose client is refused a number of times."""

    def __init__(self, refusals, output="", wanted=None):
        self.refusals, self.output, self.executed = refusals, output, []
        settings = {"max_connections": wanted} if wanted else {}
        self.params = {"unit": "mariadb", "client": ["mariadb"], "settings": settings, "my_cnf": ""}

    def run_command(self, _argv, data, **_):
        if self.refusals:
            self.refusals -= 1
            if self.refusals % 7 == 0:
                raise BrokenPipeError  # the client was refused before the SQL could be sent
            return REFUSED
        self.executed.append(data)
        return 0, self.output, ""

    def fail_json(self, msg):
        raise SystemExit(msg)


@pytest.fixture(autouse=True)
def no_waiting(monkeypatch):
    monkeypatch.setattr("time.sleep", lambda _: None)
    monkeypatch.setattr(running_settings, "unit_state", lambda *_: {})


def test_a_refused_login_is_repeated():
    assert mysql_server.Server(FullServer(40, "1\tONLINE\n")).try_query("SELECT 1") == [["1", "ONLINE"]]


def test_a_long_text_that_may_have_run_in_part_is_not_repeated():
    with pytest.raises(BrokenPipeError):
        mysql_server.Server(FullServer(1)).query("DO 1;" * 20_000)


def test_a_server_that_stays_full_does_not_count_as_stopped():
    with pytest.raises(SystemExit, match="no free connection"):
        mysql_server.Server(FullServer(10_000)).try_query("SELECT 1")


def test_a_server_that_stays_full_is_not_restarted_for_a_setting():
    with pytest.raises(SystemExit, match="no free connection"):
        running_settings.Server(FullServer(10_000)).apply({"long_query_time": 2})


@pytest.mark.parametrize(
    ("connected", "wanted", "is_raised"), [(21, 50, True), (20, 50, True), (5, 50, False), (21, 10, False)]
)
def test_only_a_full_server_gets_a_higher_limit_early(connected, wanted, is_raised):
    module = FullServer(3, f"20\nThreads_connected\t{connected}\n", wanted)
    running_settings.Server(module).make_room()
    assert (f"SET GLOBAL max_connections = {wanted}" in module.executed) == is_raised
