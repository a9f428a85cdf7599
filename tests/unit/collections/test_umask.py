"""Modules do not create files with the umask that sudo or PAM gave the session."""

import importlib
import os

import pytest

from cluster_cli.runs.ansible_settings import BUNDLED_COLLECTIONS

MODULES = BUNDLED_COLLECTIONS / "ansible_collections/cluster/core/plugins/modules"
PROGRAMS = {path.stem for path in MODULES.glob("*.py") if "def main(" in path.read_text()}
READ_ONLY = {"node_facts"}


@pytest.mark.parametrize("name", sorted(PROGRAMS - READ_ONLY))
def test_a_module_starts_with_the_umask_022(name, monkeypatch):
    def stop(*_, **__):
        raise SystemExit

    module = importlib.import_module(f"ansible_collections.cluster.core.plugins.modules.{name}")
    monkeypatch.setattr("ansible.module_utils.basic.AnsibleModule.__init__", stop)
    original = os.umask(0o077)
    try:
        with pytest.raises(SystemExit):
            module.main()
    finally:
        umask = os.umask(original)
    assert umask == 0o022, "call umask.reset() at the start of main()"
