"""The strategy `accelerated` gives the same results as Ansible's `linear`. The tests run Ansible four times."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.plugin_utils.skipped_tasks import is_installed_by_base

from cluster_cli.runs.ansible_settings import collections, launcher, strategy
from cluster_cli.runs.code_cache import CodeCache
from tests.paths import ROOT

PLAY = r"""
- hosts: all
  gather_facts: false
  tasks:
    - {debug: {msg: "{{ inventory_hostname }}"}, when: [true, inventory_hostname == "a"], register: on_one}
    - {fail: {}, when: false, register: never}
    - {debug: {msg: "{{ item }}"}, when: item is defined, loop: [1], register: in_loop}
    - {debug: {}, when: missing > 1, ignore_errors: true, register: broken}
    - {debug: {}, throttle: 1}
    - {include_tasks: missing.yml, when: never is not skipped}
    - copy:
        dest: "{{ playbook_dir }}/{{ inventory_hostname }}.json"
        content: >-
          {{ [on_one, never, in_loop.results[0].msg, broken is failed, plugins, in_yaml, in_file] | to_json }}
      vars:
        # a filter and a test of Jinja, two filters that Ansible replaces, a test of Ansible, and a full name
        plugins: "{{ [[2, 1] | sort, 1 is odd, [[1], [1]] | unique, [7] | random, 'a' is match('a'), full_name] }}"
        full_name: "{{ 'a' | ansible.builtin.b64encode }}"
        in_yaml: '{{ "a\tb" }}'
        in_file: "{{ lookup('cluster.core.template', 'tab.j2') }}"
"""
# The facts that the module `node_facts` provides.
GATHERED = {"default_ipv4", "distribution_major_version", "hostname", "virtualization_role", "virtualization_type"}


def run_playbook(folder, strategy_name, forks=5, prefix=()):
    settings = strategy() | collections() | {"ANSIBLE_STRATEGY": strategy_name, "XDG_CACHE_HOME": str(folder)}
    args = [Path(sys.executable).parent / "ansible-playbook", "-i", "a,b", "-c", "local", folder / "play.yml"]
    args = [*prefix, *args, f"--forks={forks}"]
    process = subprocess.run(args, capture_output=True, text=True, timeout=300, env=os.environ | settings)
    assert process.returncode == 0, process.stdout + process.stderr
    files = [folder / "a.json", folder / "b.json"]
    results = [json.loads(path.read_text()) for path in files]
    for path in files:
        path.unlink()
    return results, process.stdout.partition("PLAY RECAP")[2]


def test_results_match_the_linear_strategy(tmp_path):
    """A playbook gives the same results with both strategies, also when compiled code comes from the cache.

    The playbook uses the same Jinja expression in YAML and in a template file. A backslash means different things
    in these two places, so the strategy must not reuse the code that it compiled for one place in the other.
    The last run starts Ansible as `cluster` does.
    """
    assert strategy()["ANSIBLE_STRATEGY"] == "cluster.core.accelerated", "this ansible-core is not in TESTED"
    (tmp_path / "play.yml").write_text(PLAY)
    (tmp_path / "tab.j2").write_text(r'{{ "a\tb" }}')
    expected = run_playbook(tmp_path, "linear")
    assert expected[0][0][-2:] == [r"a\tb", "a\tb"]
    assert run_playbook(tmp_path, "cluster.core.accelerated") == expected
    assert list((tmp_path / "cluster/code").iterdir())
    assert run_playbook(tmp_path, "cluster.core.accelerated", forks=1, prefix=launcher()) == expected


def test_roles_use_only_the_facts_that_are_gathered():
    texts = [path.read_text(errors="replace") for path in (ROOT / "roles").rglob("*") if path.is_file()]
    used = {name for text in texts for name in re.findall(r"ansible_facts(?:\[.|\.)(\w+)\b(?!\()", text)}
    assert used == GATHERED


@pytest.mark.parametrize(
    ("task_changes", "variables", "expected"),
    [
        ({}, {"__base_state": {}, "role_name": "ntp"}, True),
        ({}, {"role_name": "ntp"}, False),  # `base` did not run
        ({}, {"__base_state": {}, "role_name": "base"}, False),
        ({"args": {"name": ["chrony", "socat"]}}, {"__base_state": {}, "role_name": "ntp"}, False),
        ({"register": "versions"}, {"__base_state": {}, "role_name": "ntp"}, False),  # the role needs the result
        ({"action": "ansible.builtin.user"}, {"__base_state": {}, "role_name": "ntp"}, False),
    ],
)
def test_a_package_task_is_skipped_only_if_base_has_done_its_work(task_changes, variables, expected):
    fields = {"action": "cluster.core.packages", "register": None, "args": {"name": ["chrony"]}} | task_changes
    task = SimpleNamespace(get_loader=lambda: None, **fields)
    assert is_installed_by_base(task, variables | {"base_packages": ["chrony", "nftables"]}) is expected


def test_a_value_is_computed_once_for_all_processes(tmp_path):
    assert CodeCache(str(tmp_path / "code")).get("key", lambda: 1) == 1
    assert CodeCache(str(tmp_path / "code")).get("key", lambda: 2) == 1


@pytest.mark.parametrize("damage", [lambda _: b"", lambda data: data[:-1], lambda data: data[:-1] + b"\1"])
def test_a_damaged_file_is_replaced(tmp_path, damage):
    cache = CodeCache(str(tmp_path / "code"))
    cache.get("key", lambda: 1)
    [path] = cache.folder.iterdir()
    path.write_bytes(damage(path.read_bytes()))
    assert (cache.get("key", lambda: 2), cache.get("key", lambda: 3)) == (2, 2)


def test_a_directory_that_others_can_write_to_is_not_used(tmp_path):
    CodeCache(str(tmp_path / "code")).get("key", lambda: 1)
    (tmp_path / "code").chmod(0o777)
    assert CodeCache(str(tmp_path / "code")).get("key", lambda: 2) == 2


def test_code_is_compiled_without_a_directory_and_without_future_imports(tmp_path):
    names = {}
    exec(CodeCache(str(tmp_path / "missing/code")).compile("def f(a: int): pass", "file", "exec"), names)
    assert names["f"].__annotations__ == {"a": int}


def test_a_killed_worker_ends_the_run_with_an_error(tmp_path):
    """The strategy must not wait forever for the worker's result. The test takes about two seconds."""
    task = {"debug": {"msg": "{{ lookup('pipe', 'kill -9 $PPID') }}"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    args = [Path(sys.executable).parent / "ansible-playbook", "-i", "a,", "-c", "local", tmp_path / "play.yml"]
    settings = os.environ | strategy() | collections()
    process = subprocess.run(args, capture_output=True, text=True, timeout=120, env=settings)
    assert process.returncode == 1
    assert "a worker process of Ansible died" in process.stderr
