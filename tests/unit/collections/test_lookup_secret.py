"""The lookups for secrets, run by Ansible."""

import json
import os
import subprocess
import sys
from base64 import b64decode
from pathlib import Path

import pytest

from cluster_cli.base.keys import ssh_private_key
from cluster_cli.base.paths import PACKAGE
from cluster_cli.security.secrets.store import Secrets

PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"
PLAY = """\
- hosts: localhost
  gather_facts: false
  vars:
    cluster_name: shop
    cluster_secrets: {path}
    found:
      one: "{{{{ lookup('cluster.core.secret', 'ntp_key') }}}}"
      all: "{{{{ lookup('cluster.core.secret', 'ntp_key', valid=true) }}}}"
      numbered: "{{{{ lookup('cluster.core.secret', 'ntp_key', valid=true, numbered=true) }}}}"
      ssha: "{{{{ lookup('cluster.core.secret', 'ntp_key') | cluster.core.ssha }}}}"
      authorities: "{{{{ query('cluster.core.ssh_authority', 'user') }}}}"
  tasks:
    - ansible.builtin.debug: {{msg: "found {{{{ found | to_json | b64encode }}}}."}}
"""


@pytest.fixture
def secrets(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Secrets:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return Secrets.open(tmp_path / "secrets.yml", "shop")


def run_playbook(secrets: Secrets, *options: str) -> dict[str, object]:
    """Run a playbook, and return the values that its lookups produced."""
    playbook = secrets.path.with_name("book.yml")
    playbook.write_text(PLAY.format(path=secrets.path))
    env = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(PACKAGE / "collections")}
    args = [str(PLAYBOOK), "-i", "localhost,", "-c", "local", *options, str(playbook)]
    result = subprocess.run(args, capture_output=True, text=True, env=env, cwd=secrets.path.parent, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    return json.loads(b64decode(result.stdout.partition("found ")[2].partition(".")[0]))


def test_the_lookup_returns_the_valid_values(secrets: Secrets) -> None:
    first = run_playbook(secrets)
    assert first["all"] == [first["one"]]
    assert first["numbered"] == [{"number": 1, "value": first["one"]}]
    assert str(first["ssha"]).startswith("{SSHA}")
    assert len(first["authorities"]) == 1  # type: ignore[arg-type]
    secrets.advance("ntp_key", lambda: "new")
    secrets.advance("ssh_user_authority", ssh_private_key)
    second = run_playbook(secrets)
    assert second["one"] == first["one"]
    assert second["all"] == [first["one"], "new"]
    assert second["numbered"] == [{"number": 1, "value": first["one"]}, {"number": 2, "value": "new"}]
    assert second["ssha"] == first["ssha"]
    assert len(second["authorities"]) == 2  # type: ignore[arg-type]


def test_check_mode_creates_no_secret(secrets: Secrets) -> None:
    run_playbook(secrets, "--check")
    assert not secrets.path.exists()
