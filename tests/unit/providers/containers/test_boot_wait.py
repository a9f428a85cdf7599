"""A lab waits until a node has booted, but not for servers that are waiting for their peers."""

import os
import subprocess

import pytest

from cluster_cli.providers.containers.node_setup import WAIT_SCRIPT

SYSTEMCTL = """#!/bin/sh
case $1 in
is-system-running) echo starting; exit 1 ;;
list-jobs)
  echo '1 multi-user.target start waiting'
  for name in $STARTING; do echo "2 $name.service start running"; done ;;
esac
"""


def wait_while_starting(folder, services):
    """Run the script with a time limit of zero, on a fake node where these services never finish starting."""
    (folder / "systemctl").write_text(SYSTEMCTL)
    (folder / "systemctl").chmod(0o755)
    environment = {"PATH": f"{folder}:{os.environ['PATH']}", "STARTING": services}
    command = ["sh", "-c", WAIT_SCRIPT, "sh", "n1", "192.0.2.1", "0"]
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("services", ["mariadb", "mysql", "etcd", "etcd mariadb"])
def test_servers_that_wait_for_peers_do_not_block_the_lab(tmp_path, services):
    assert wait_while_starting(tmp_path, services).returncode == 0


@pytest.mark.parametrize("services", ["nginx", "etcd nginx"])
def test_any_other_service_that_does_not_start_is_reported(tmp_path, services):
    result = wait_while_starting(tmp_path, services)
    assert result.returncode != 0
    assert "nginx.service" in result.stderr
