"""The lookup `template` returns the same text as Ansible's own template lookup."""

import json
import os
import subprocess
import sys
from base64 import b64decode
from pathlib import Path

from cluster_cli.base.paths import PACKAGE

PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"
TEMPLATE = """\
# {{ name }}, {{ added | default('nothing') }}
{% for number in numbers %}
  {{ number }}{{ ',' if not loop.last }}
{% endfor %}
{% if false %}
never
{% endif %}
back\\slash {{ nested.deep }}
"""
PLAY = """\
- hosts: localhost
  gather_facts: false
  vars:
    name: balancer
    numbers: [1, 2]
    nested: {deep: "{{ name }}"}
    found:
      ours: "{{ lookup('cluster.core.template', 'a.j2', template_vars={'added': 3}) }}"
      theirs: "{{ lookup('ansible.builtin.template', 'a.j2', template_vars={'added': 3}) }}"
  tasks:
    - ansible.builtin.debug: {msg: "found {{ found | to_json | b64encode }}."}
"""


def run_playbook(folder: Path, text: str) -> subprocess.CompletedProcess[str]:
    (folder / "play.yml").write_text(text)
    environment = os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(PACKAGE / "collections"), "ANSIBLE_NOCOLOR": "1"}
    args = [PLAYBOOK, "-i", "localhost,", "-c", "local", folder / "play.yml"]
    return subprocess.run(args, capture_output=True, text=True, timeout=60, check=False, env=environment)


def test_the_result_matches_the_builtin_template_lookup(tmp_path: Path) -> None:
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/a.j2").write_text(TEMPLATE)
    result = run_playbook(tmp_path, PLAY)
    assert result.returncode == 0, result.stdout + result.stderr
    rendered = json.loads(b64decode(result.stdout.partition("found ")[2].partition(".")[0]))
    assert rendered["ours"] == rendered["theirs"]
    assert rendered["ours"] == "# balancer, 3\n  1,\n  2\nback\\slash balancer\n"


def test_the_error_names_a_missing_template(tmp_path: Path) -> None:
    result = run_playbook(tmp_path, PLAY)
    assert result.returncode != 0
    assert "there is no template a.j2" in result.stdout + result.stderr
