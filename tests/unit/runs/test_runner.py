"""Several Ansible processes can run at the same time. The test starts two, which takes about three seconds."""

from pathlib import Path

import pytest

from cluster_cli.base.events import Event, StageEnded
from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import stages_for
from cluster_cli.runs import runner

PLAYBOOK = """\
- name: {title}
  hosts: {node}
  gather_facts: false
  tasks:
    - name: Wait for the other process
      ansible.builtin.shell: cd {folder}; touch {node}; timeout 60 sh -c 'until ls db1 cache1; do sleep 0.1; done'
    - name: Start the server
      ansible.builtin.shell: printf 'bad byte \\214' >&2; exit 1
      when: inventory_hostname == "db1"
"""
LOCAL = {"ansible_connection": "local", "ansible_become": False}


def test_results_of_parallel_stages_are_combined(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    monkeypatch.setattr(runner, "playbook_path", lambda stage: tmp_path / stage.playbook)
    database, caches = stages_for({"galera", "redis"})
    for stage, node in ((database, "db1"), (caches, "cache1")):
        (tmp_path / stage.playbook).write_text(PLAYBOOK.format(title=stage.title, node=node, folder=tmp_path))
    inventory = Inventory("shop", tuple(Host(name, "127.0.0.1", ("base",), LOCAL) for name in ("db1", "cache1")))
    events: list[Event] = []
    result = runner.converge(inventory, [database], tmp_path, events.append, alongside=[[caches]])
    assert [(task.stage, task.task) for task in result.failures] == [("database", "Start the server")], result
    assert r"bad byte \x8c" in result.failures[0].message
    assert result.changed == 2
    failures_by_stage = {event.stage: event.failed for event in events if isinstance(event, StageEnded)}
    assert failures_by_stage == {"database": 1, "caches": 0}
