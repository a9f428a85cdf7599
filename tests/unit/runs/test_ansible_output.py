"""Secrets are removed from Ansible's output. That output is written to disk only in debug mode."""

from pathlib import Path

from cluster_cli.runs.ansible_output import AnsibleOutput
from cluster_cli.security.secrets.redact import Redactor

SECRET = "a-very-secret-value"


def test_the_log_has_no_secrets_and_only_its_owner_can_read_it(tmp_path: Path) -> None:
    path = tmp_path / "ansible.log"
    with AnsibleOutput(path, Redactor({"db": [SECRET]})) as output:
        for line in ("TASK [x] ***", "", f"changed: {SECRET}", None):
            output({"stdout": line})
    assert path.read_text() == "TASK [x] ***\nchanged: [secret db]\n"
    assert path.stat().st_mode & 0o777 == 0o600


def test_without_debug_only_the_end_of_the_output_is_kept(tmp_path: Path) -> None:
    with AnsibleOutput(None, Redactor({"db": [SECRET]})) as output:
        assert output.last() == "Ansible exited without a message"
        output({"stdout": "something went by"})
        assert output.last() == "something went by"
        output({"stdout": f"ERROR! {SECRET} is not a playbook\nsee above"})
    assert output.last() == "ERROR! [secret db] is not a playbook"
    assert list(tmp_path.iterdir()) == []
