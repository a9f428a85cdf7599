"""The user's playbooks run in separate Ansible processes, in order with the built-in playbooks (stages)."""

import json
import time
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.events import Event, StageEnded, StageStarted, TaskEnded, TaskStatus
from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import STAGES, Stage
from cluster_cli.runs import in_order
from cluster_cli.runs.playbook_settings import PlaybookSettings
from cluster_cli.runs.runner import ConvergeResult, converge
from cluster_cli.runs.stopping import StopController
from cluster_cli.security.secrets.vault import VaultKey, encrypt

PLAYBOOK = """\
- name: Set up the firewall of the application
  hosts: web
  roles: [app]
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.assert: {that: "hostvars['web1'].app_port == 8082"}
"""
TASKS = """\
- name: Write the settings
  ansible.builtin.template: {src: app.j2, dest: "{{ target }}"}
"""
TEMPLATE = "{{ app_port }} {{ app_token }} {{ ansible_system }} {{ groups['web'] | join(',') }}"
RESCUES = """\
- hosts: web
  gather_facts: false
  tasks:
    - block:
        - {name: First attempt, ansible.builtin.fail: {}}
      rescue:
        - {name: Second attempt, ansible.builtin.fail: {}, when: inventory_hostname == "web2"}
      always:
        - {name: Clean up, ansible.builtin.debug: {}}
"""
# An action that requests a stop. Its worker keeps the lock of Ansible's result queue after sending the result.
SLOW_WORKER = """\
import os, pathlib, time
from multiprocessing.connection import Connection
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        send = Connection.send_bytes
        Connection.send_bytes = lambda *args: (send(*args), time.sleep(0.5))
        pathlib.Path(os.environ["CLUSTER_STOP_FILE"]).touch()
        return {}
"""
LOCAL = {"ansible_connection": "local", "ansible_become": False}


def write(folder: Path, files: dict[str, str | bytes]) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())


def test_roles_variables_and_facts_are_found(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    key = VaultKey.for_cluster("shop").read_or_create()
    target, run, shop = tmp_path / "app.conf", tmp_path / "run", tmp_path / "shop"
    run.mkdir()
    files: dict[str, str | bytes] = {
        "ansible/app.yml": PLAYBOOK,
        "roles/app/tasks/main.yml": TASKS,
        "roles/app/templates/app.j2": TEMPLATE,
        "group_vars/all/main.yml": f"app_port: 80\ntarget: {target}\n",
        "group_vars/web/secret.yml": encrypt(b"app_token: from-the-vault\n", key),
        "host_vars/web1.yml": "app_port: 8082\n",
    }
    write(shop, files)
    inventory = Inventory("shop", tuple(Host(name, "127.0.0.1", ("web",), LOCAL) for name in ("web1", "web2")))
    stage = Stage("app", "Run app.yml", ("app",), file=shop / "ansible/app.yml")
    events: list[Event] = []
    settings = PlaybookSettings(shop / "topology.yml", "shop")
    converged = converge(
        inventory, [stage], run, events.append, limit=["web1", "localhost"], user_playbook=settings
    )
    assert not converged.failed, (converged.failures, converged.error)
    assert target.read_text() == "8082 from-the-vault Linux web1,web2"
    assert converged.changed == 1
    assert {event.stage for event in events if isinstance(event, StageStarted)} == {"app"}
    assert {event.node for event in events if isinstance(event, TaskEnded)} == {"web1", "localhost"}


def test_a_failure_counts_only_if_it_is_not_rescued(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    write(tmp_path, {"app.yml": RESCUES})
    inventory = Inventory("shop", tuple(Host(name, "127.0.0.1", ("web",), LOCAL) for name in ("web1", "web2")))
    stage = Stage("app", "Run app.yml", ("app",), file=tmp_path / "app.yml")
    events: list[Event] = []
    converge(
        inventory,
        [stage],
        tmp_path,
        events.append,
        user_playbook=PlaybookSettings(tmp_path / "topology.yml", "shop"),
    )
    failed = [event for event in events if isinstance(event, TaskEnded) and event.status == "failed"]
    assert sorted((event.task, event.node, event.ignored) for event in failed) == [
        ("First attempt", "web1", True),
        ("First attempt", "web2", True),
        ("Second attempt", "web2", False),
    ]
    assert [event.failed for event in events if isinstance(event, StageEnded)] == [1]


def test_ansible_stops_while_a_worker_is_still_exiting(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    deadline = time.monotonic() + 120
    monkeypatch.setattr("cluster_cli.runs.runner.StopController", partial(StopController, limit=deadline))
    playbook = "- {hosts: web, gather_facts: false, tasks: [{name: First, slow: {}}, {name: Second, debug: {}}]}"
    write(tmp_path, {"app.yml": playbook, "action_plugins/slow.py": SLOW_WORKER})
    inventory = Inventory("shop", (Host("web1", "127.0.0.1", ("web",), LOCAL),))
    stage = Stage("app", "Run app.yml", ("app",), file=tmp_path / "app.yml")
    events: list[Event] = []
    settings = PlaybookSettings(tmp_path / "topology.yml", "shop")
    converge(inventory, [stage], tmp_path, events.append, user_playbook=settings)
    assert time.monotonic() < deadline, "Ansible hung, and was killed"
    assert [(event.task, event.status) for event in events if isinstance(event, TaskEnded)] == [("First", "ok")]


def test_a_plan_gets_effects_on_services_and_whole_diffs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    monkeypatch.setenv("ANSIBLE_INJECT_INVOCATION", "False")  # the default of newer versions of Ansible
    units = [f"no-such-unit-{number}" for number in range(2000)]
    play = {"hosts": "web", "gather_facts": False, "tasks": [{"cluster.core.ended_units": {"names": units}}]}
    write(tmp_path, {"app.yml": json.dumps([play])})
    inventory = Inventory("shop", (Host("web1", "127.0.0.1", ("web",), LOCAL),))
    stage = Stage("app", "Run app.yml", ("app",), file=tmp_path / "app.yml")
    events: list[Event] = []
    settings = PlaybookSettings(tmp_path / "topology.yml", "shop")
    converge(inventory, [stage], tmp_path, events.append, check=True, user_playbook=settings)
    (task,) = (event for event in events if isinstance(event, TaskEnded))
    assert task.message == f"stop {', '.join(units)}"
    assert task.diff.endswith(f"-{units[-1]}")


def failure(stage: str, status: TaskStatus = "failed") -> TaskEnded:
    return TaskEnded(stage, "", "x", "web1", status, 0, "", "", ignored=False)


@pytest.mark.parametrize(
    ("result", "check", "expected"),
    [
        (
            ConvergeResult(changed=1),
            False,
            ["base,ntp: web1 web2", "app: web1 localhost", "late: web2 localhost", "web: web1 web2"],
        ),
        (ConvergeResult(failures=(failure("ntp"),)), False, ["base,ntp: web1 web2"]),
        (ConvergeResult(interrupted=True), True, ["base,ntp: web1 web2"]),
        (
            ConvergeResult(unreachable=("web1",)),
            False,
            ["base,ntp: web1 web2", "late: web2 localhost", "web: web2"],
        ),
    ],
    ids=["success", "failure", "ctrl-c", "unreachable"],
)
def test_ansible_processes_run_in_order_and_stop_after_a_failure(
    result: ConvergeResult, check: bool, expected: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    calls = []

    def fake_converge(
        _inventory: Inventory, stages: list[Stage], *_: Any, limit: list[str], **options: Any
    ) -> ConvergeResult:
        assert options["keep_sessions"] is (stages[0].file is None)  # a user's playbook might reboot a node
        calls.append(f"{','.join(stage.name for stage in stages)}: {' '.join(limit)}")
        return result if len(calls) == 1 else ConvergeResult(changed=1)

    monkeypatch.setattr(in_order, "converge", fake_converge)
    paths = SimpleNamespace(topology=Path("/shop/topology.yml"), name="shop")
    workspace = SimpleNamespace(render=lambda: None, paths=paths)
    run: Any = SimpleNamespace(workspace=workspace, folder=SimpleNamespace(path=Path()), redact=None)
    user_stages = [Stage(name, "", (name,), file=Path(f"/shop/{name}.yml")) for name in ("app", "late")]
    stages = [Stage("base", "", ("base",)), Stage("ntp", "", ("ntp",)), *user_stages, Stage("web", "", ("web",))]
    inventory = Inventory("shop", (Host("web1", "", ("app",), {}), Host("web2", "", ("late",), {})))
    converged = in_order.converge_in_order(run, inventory, stages, ["web1", "web2"], lambda _: None, check=check)
    assert calls == expected
    assert converged.changed == result.changed + len(calls) - 1
    assert (converged.failures, converged.unreachable) == (result.failures, result.unreachable)


def test_network_is_the_only_built_in_stage_that_closes_the_sessions() -> None:
    assert [stage.name for stage in STAGES if in_order.may_break_sessions(stage)] == ["network"]
