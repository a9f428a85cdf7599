"""When service_config starts, reloads or restarts a service, and in which order of nodes."""

import threading
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible import constants
from ansible.plugins.action import ActionBase

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.service_config import ActionModule
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import service_config
from cluster_cli.collections.ansible_collections.cluster.core.plugins.plugin_utils.node_messages import (
    NodeMessages,
)

pytestmark = pytest.mark.usefixtures("unit")
DROP_IN = "/etc/systemd/system/haproxy.service.d/40-sandbox.conf"


def systemctl_calls(files: list[str]) -> list[str]:
    """Return the calls of systemctl that prepare a unit with these files."""
    called: list[str] = []

    def run(args: list[str], **_: Any) -> tuple[int, str, str]:
        called.append(" ".join(args[1:]))
        return 0, "", ""

    params = {"service": "haproxy", "config": files, "restart_config": [], "enabled": True}
    service = service_config.Service(SimpleNamespace(params=params, run_command=run))
    service.prepare_unit()
    return called


@pytest.mark.parametrize(
    ("state", "files", "expected"),
    [
        ("disabled", [DROP_IN], ["enable --no-reload haproxy", "daemon-reload"]),
        ("disabled", [], ["enable --no-reload haproxy", "daemon-reload"]),
        ("enabled", [DROP_IN], ["daemon-reload"]),
        ("enabled", ["/etc/haproxy/haproxy.cfg"], []),
    ],
)
def test_daemon_reload_runs_at_most_once(unit, state, files, expected):
    unit.update(UnitFileState=state, NeedDaemonReload=0)
    assert systemctl_calls(files) == expected


@pytest.mark.parametrize(
    ("record", "outdated", "expected"),
    [
        ({"invocation": "1"}, {"config"}, ["reload"]),
        ({"invocation": "1"}, {"config", "restart"}, ["daemon-reload", "reload"]),
        ({}, {"config"}, ["daemon-reload", "reload"]),
    ],
)
def test_a_reload_skips_daemon_reload_if_the_units_are_unchanged(monkeypatch, record, outdated, expected):
    called = []
    monkeypatch.setattr(service_config.Service, "read_record", lambda _: record)
    monkeypatch.setattr(service_config.Service, "outdated_lists", lambda _: outdated)
    params = {"service": "haproxy", "config": [], "restart_config": [DROP_IN]}
    params |= {"enabled": True, "restart_existing": True}
    module = SimpleNamespace(params=params, run_command=lambda args: called.append(args[1]) or (0, "", ""))
    assert service_config.Service(module).apply("reload") == ""
    assert called == expected


@pytest.mark.parametrize(
    ("known", "restarts_existing", "expected"),
    [
        ({}, False, "reload"),  # the service was running before `cluster` set up the node
        ({"taken_over": ["haproxy"]}, False, "restart"),  # `cluster` has already changed it once
        ({"services": ["haproxy"]}, False, "restart"),  # `cluster` started it
        ({}, True, "restart"),
    ],
)
def test_a_service_that_predates_the_cluster_is_only_reloaded_the_first_time(
    monkeypatch: pytest.MonkeyPatch, known: dict[str, list[str]], restarts_existing: bool, expected: str
) -> None:
    ledger = {"services": [], "taken_over": []} | known
    monkeypatch.setattr(service_config.ledger, "read", lambda: ledger)
    monkeypatch.setattr(service_config.Service, "outdated_lists", lambda _: {"config", "restart"})
    params = {"service": "haproxy", "restart_existing": restarts_existing, "reload": True}
    module = SimpleNamespace(params=params)
    assert service_config.Service(module).needed_action() == expected


def test_a_service_that_exited_before_its_reload_is_started(monkeypatch: pytest.MonkeyPatch) -> None:
    called: list[str] = []

    def run(args: list[str], **_: Any) -> tuple[int, str, str]:
        called.append(" ".join(args[1:3]))
        return int(args[1] in ("reload", "is-active")), "", ""

    monkeypatch.setattr(service_config.ledger, "read", lambda: {"services": ["haproxy"], "taken_over": []})
    params = {"service": "haproxy", "config": [], "restart_config": [], "enabled": True, "restart_existing": True}
    service_config.Service(SimpleNamespace(params=params, run_command=run)).apply("reload")
    assert called[-3:] == ["reload haproxy", "is-active --quiet", "restart haproxy"]


def test_a_failure_blocks_the_change_only_on_other_nodes_of_the_same_play(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """A failed change of nginx on a web server must not block the change of nginx on a load balancer.

    Both plays run in the same Ansible process, and both change a service with the same name.
    """
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(ActionBase, "run", lambda *_: {})

    def change(node: str, play: str, *, fails: bool = False) -> dict[str, Any]:
        action = ActionModule.__new__(ActionModule)
        action._task = SimpleNamespace(args={"service": "nginx"}, check_mode=False)
        result = {"failed": True} if fails else {"changed": True}
        state = {"action": "reload", "usage": 0}
        action._execute_module = lambda module_args, **_: state if module_args["look"] else result
        variables = {"inventory_hostname": node, "ansible_play_hosts": [node], "ansible_play_name": play}
        changed: dict[str, Any] = action.run(None, variables)
        return changed

    assert change("web1", "Set up web servers", fails=True)["failed"]
    assert "because the change failed on web1" in change("web2", "Set up web servers")["msg"]
    assert change("lb1", "Set up load balancers") == {"changed": True}


@pytest.mark.parametrize(("verdict", "expected"), [("succeeded", ["start"]), ("failed", [])])
def test_a_new_node_starts_only_after_the_other_nodes_changed_successfully(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, verdict: str, expected: list[str]
) -> None:
    """keepalived starts on the new node lb3 only after it was reloaded on lb1, which holds the virtual IP.

    Before that reload, lb1 sends no VRRP advertisements to lb3, so lb3 would also claim the virtual IP.
    """
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(ActionBase, "run", lambda *_: {})
    holder = NodeMessages("keepalived-", {"inventory_hostname": "lb1"})
    holder.publish("state", "1")
    actions: list[str] = []

    def execute(module_args: dict[str, Any], **_: Any) -> dict[str, Any]:
        actions.extend(() if module_args["look"] else ("start",))
        return {"action": "start", "usage": 0}

    action = ActionModule.__new__(ActionModule)
    action._task = SimpleNamespace(args={"service": "keepalived", "start_last": True}, check_mode=False)
    action._execute_module = execute
    variables = {"inventory_hostname": "lb3", "ansible_play_hosts": ["lb1", "lb3"]}
    thread = threading.Thread(target=action.run, args=(None, variables), daemon=True)
    thread.start()
    thread.join(0.2)
    assert not actions
    holder.publish(verdict)
    thread.join(5)
    assert (actions, thread.is_alive()) == (expected, False)


def test_a_certificate_that_the_node_has_loaded_by_itself_is_no_change(unit, monkeypatch, tmp_path):
    certificate, config = tmp_path / "certificates/edge/cert.pem", tmp_path / "haproxy.cfg"
    renewed = tmp_path / "applied/haproxy.renewed"
    certificate.parent.mkdir(parents=True)
    monkeypatch.setattr(service_config, "RECORDS", str(renewed.parent))
    monkeypatch.setattr(service_config, "CERTIFICATES", str(tmp_path / "certificates"))
    unit.update(InvocationID="1")
    params = {"service": "haproxy", "config": [str(config), str(certificate.parent)], "restart_config": []}
    service = service_config.Service(SimpleNamespace(params=params))

    def outdated_after(*paths: Path) -> set[str]:
        for path in paths:
            time.sleep(0.02)  # the times of files are coarser than the clock
            path.write_text(str(time.time()))
        return service.outdated_lists()

    config.touch()
    service.record()
    assert outdated_after(certificate) == {"config"}
    assert outdated_after(renewed) == set()
    assert outdated_after(certificate) == {"config"}
    assert outdated_after(config, renewed) == {"config"}
