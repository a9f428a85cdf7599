"""Ansible evaluates no text of a topology, whether it reads a run's inventory file or the topology itself."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from cluster_cli.render.inventory_file import format_inventory
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.ansible_settings import launcher
from cluster_cli.runs.runner import ansible_environment

TEXTS = [
    "Sum {{ 7*7 }} on {{ inventory_hostname }} {# note #}end",
    "Disk {%} full",
    "{{ lookup('env', 'HOME') }}",
    "{{ cluster_lists[0] }}",
    "#jinja2:variable_start_string:'<',variable_end_string:'>'\n<7*7>",
    r'"\u007b\u007b 7*7 }}"',
]
# `texts` has them as values and keys, and in a list that is long enough to be stored apart from its node.
PLUGIN = f"""\
from dataclasses import replace
from ansible_collections.cluster.core.plugins.inventory.topology import InventoryModule as Topology

TEXTS = {TEXTS!r}

def with_texts(inventory):
    texts = {{"values": tuple(TEXTS), "keys": dict.fromkeys(TEXTS, 1), "long": TEXTS * 20}}
    first, *others = inventory.hosts
    return replace(inventory, hosts=(replace(first, vars=first.vars | {{"texts": texts}}), *others))

class InventoryModule(Topology):
    def render(self, workspace):
        return with_texts(super().render(workspace))
"""
PLAY = """
- hosts: n1
  gather_facts: false
  vars: {ansible_connection: local, ansible_become: false, ansible_python_interpreter: /usr/bin/python3}
  tasks:
    - set_fact: {keys: "{{ texts['keys'] | dict2items | map(attribute='key') }}"}
    - {debug: {msg: "{{ item }}"}, loop: "{{ texts['values'] }}", register: looped}
    - copy: {dest: "{{ playbook_dir }}/seen.json", content: "{{ seen | to_json }}"}
      vars:
        seen:
          banner: "{{ hardening_banner }}"
          keys: "{{ keys }}"
          long: "{{ texts.long }}"
          looped: "{{ looped.results | map(attribute='msg') }}"
          parsed: "{{ texts['values'][-1] | from_json }}"
          rendered: "{{ lookup('cluster.core.template', 'all.j2', template_vars={'given': texts['values']}) }}"
"""


@pytest.mark.parametrize("source", ["inventory.json", "topology.yml"])
def test_values_and_keys_reach_a_task_unchanged(tmp_path: Path, source: str) -> None:
    nodes = {"provider": "podman", "nodes": {"n1": {}, "n2": {}}}
    topology = {"name": "text", **nodes, "hardening": {"banner": TEXTS[0]}}
    (tmp_path / "topology.yml").write_text(json.dumps(topology))
    (tmp_path / "with_texts.py").write_text(PLUGIN)
    (tmp_path / "play.yml").write_text(PLAY)
    (tmp_path / "all.j2").write_text("{% for text in given %}{{ text }}{% endfor %}")
    plugin: dict = {}
    exec(PLUGIN, plugin)
    (tmp_path / "inventory.json").write_text(
        format_inventory(plugin["with_texts"](Workspace.open(tmp_path).render()))
    )
    settings = ansible_environment(tmp_path / "stop") | {
        "ANSIBLE_INVENTORY_PLUGINS": str(tmp_path),
        "ANSIBLE_INVENTORY_ENABLED": "with_texts,yaml",
    }
    args = [*launcher(), "ansible-playbook", "-i", tmp_path / source, tmp_path / "play.yml"]
    process = subprocess.run(args, capture_output=True, text=True, timeout=300, env=os.environ | settings)
    assert process.returncode == 0, process.stdout + process.stderr
    assert json.loads((tmp_path / "seen.json").read_text()) == {
        "banner": TEXTS[0],
        "keys": TEXTS,
        "long": TEXTS * 20,
        "looped": TEXTS,
        "parsed": "{{ 7*7 }}",
        "rendered": "".join(TEXTS),
    }
