"""The error about a unit that does not start shows the line of its log that names the cause."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.module_utils.systemctl import unit_log

from cluster_node.base import data_unit
from cluster_node.base.log_excerpt import excerpt

STARTING, STARTED = "Starting app.service - Application...", "Started app.service - Application."
FAILED = [
    "app.service: Main process exited, code=exited, status=1/FAILURE",
    "app.service: Failed with result 'exit-code'.",
    "Failed to start app.service - Application.",
]
RESTART = ["app.service: Scheduled restart job, restart counter is at 1.", "Stopped app.service - Application."]
CHATTER = [f"reading the setting {letter}" for letter in "abcdefghijklmnopqrstuvwxyz"]
CAUSES = [
    "2027-01-02 10:38:35.667662 C | etcdmain: open /etc/cluster/certificates/ca.pem: permission denied",
    "nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)",
    "[ALERT]    (412) : config : parsing [/etc/haproxy/haproxy.cfg:3] : unknown keyword 'x'",
    "2027-01-02 10:38:35 0 [ERROR] mariadbd: unknown variable 'x=1'",
    "java.lang.IllegalArgumentException: myid file is missing",
    "ModuleNotFoundError: No module named 'pymysql'",
    "app.service: Failed at step USER spawning /usr/bin/app: No such process",
]


@pytest.mark.parametrize("cause", CAUSES)
@pytest.mark.parametrize("start", [[STARTING], [STARTED], [STARTING, STARTED]])
def test_the_cause_is_shown_although_the_unit_is_starting_again(cause: str, start: list[str]) -> None:
    attempt = [*start, *CHATTER, cause, *CHATTER, *FAILED, *RESTART]
    shown = excerpt("\n".join([*attempt * 3, *start, *CHATTER])).splitlines()
    assert shown.count(cause) == 1
    assert shown[-1] == CHATTER[-1]
    assert len(shown) < 12


def test_later_errors_do_not_displace_the_cause() -> None:
    assert CAUSES[0] in excerpt("\n".join([STARTING, CAUSES[0], *(f"error while {line}" for line in CHATTER)]))


@pytest.mark.parametrize("start", [STARTING, "Reloading app.service - Application..."])
def test_the_error_of_an_earlier_start_is_not_shown(start: str) -> None:
    assert CAUSES[0] not in excerpt("\n".join([STARTING, CAUSES[0], *FAILED, start, *CHATTER]))


def test_modules_and_programs_show_the_same_lines(monkeypatch: pytest.MonkeyPatch) -> None:
    fatal = json.dumps({"level": "fatal", "msg": "discovery stopped", "error": "no certificate"})
    log = "\n".join([STARTING, fatal, *CHATTER])
    monkeypatch.setattr(data_unit, "command_output", lambda *_: log)
    shown = unit_log(SimpleNamespace(run_command=lambda *_, **__: (0, log, "")), "app")
    assert shown == data_unit.last_log_lines("app")
    assert shown.startswith("fatal: discovery stopped: no certificate\n")
