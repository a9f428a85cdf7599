"""On a node that no longer belongs to a database, the server is stopped, unless it is still the primary."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.node_programs import program_script


@pytest.mark.parametrize(
    ("state", "code"),
    [
        ({"running": True, "follows": "db1", "read_only": True}, 0),
        ({"running": True, "follows": "", "read_only": False, "master": True}, 1),
        ({"running": True, "follows": "", "read_only": True, "master": True}, 1),  # fenced
        ({"running": True, "follows": "", "read_only": True, "master": False}, 0),  # restarted
        ({"running": False}, 0),
    ],
)
def test_a_server_is_stopped_unless_it_is_the_primary(tmp_path: Path, state: dict[str, Any], code: int) -> None:
    result, log = stop_units(tmp_path, state, 'case "$*" in *mariadb) ;; *) exit 3;; esac')
    assert result.returncode == code, result.stderr
    assert ('["mariadb"]' in result.stdout) == (code == 0)
    assert ("disable --now mariadb" in log) == (code == 0)


def test_an_alias_of_a_unit_is_ignored(tmp_path: Path) -> None:
    """A unit name that is only an alias, like `mysql` in Debian's MariaDB package, is not disabled.

    For such a name, `systemctl is-enabled` prints `alias`, but exits with code 0 as it does for an enabled unit.
    """
    result, log = stop_units(tmp_path, {}, 'case "$1" in is-enabled) echo alias;; *) exit 3;; esac')
    assert (result.returncode, result.stdout) == (0, "")
    assert "disable" not in log


def stop_units(
    folder: Path, state: dict[str, Any], systemctl: str
) -> tuple[subprocess.CompletedProcess[str], str]:
    """Run the program with a fake systemctl, and return its result and the calls of systemctl."""
    program, tools, log = folder / "replication", folder / "bin", folder / "log"
    program.write_text(f"print('''{json.dumps(state)}''')")
    tools.mkdir()
    (tools / "systemctl").write_text(f'#!/bin/sh\necho "$*" >> {log}\n{systemctl}\n')
    (tools / "systemctl").chmod(0o755)
    text = program_script("spare.stop_units").replace("/usr/local/lib/cluster/replication", str(program))
    args = [sys.executable, "-c", text, json.dumps(["cluster-doorbell", "mariadb"])]
    path = {"PATH": f"{tools}:/usr/bin:/bin:{Path(sys.executable).parent}"}
    result = subprocess.run(args, capture_output=True, text=True, env=path, check=False)
    return result, log.read_text()
