"""Tests for the script that calls the operator's program when a virtual IP moves."""

import os
import subprocess
import time
from collections import Counter
from pathlib import Path

from .load_balancer.role_files import render_template

PROGRAM = """#!/bin/sh
echo "$*" >>{calls}
case $2 in
hangs) sleep 3 ;;
fails-once) [ "$(grep -c fails-once {calls})" -gt 1 ] ;;
esac
"""
CHANGES = '"hangs" MASTER 150', '"fails-once" MASTER 150', '"works" MASTER 100', '"works" MASTER_RX_LOWER_PRI 100'


def test_a_call_that_hangs_or_fails_does_not_delay_others(tmp_path: Path) -> None:
    calls, program, script, changes = (tmp_path / name for name in ("calls", "program", "notify", "changes"))
    program.write_text(PROGRAM.format(calls=calls))
    program.chmod(0o755)
    variables = {"__keepalived_states": str(tmp_path), "keepalived_notify": str(program)}
    script.write_text(render_template("keepalived", "notify.sh", variables))
    os.mkfifo(changes)
    expected = {
        "INSTANCE hangs MASTER 150": 1,
        "INSTANCE fails-once MASTER 150": 2,
        "INSTANCE works MASTER 100": 1,
    }
    with subprocess.Popen(["sh", str(script), str(changes)], env={**os.environ, "SUPERVISED": "yes"}) as process:
        changes.write_text("".join(f"INSTANCE {change}\n" for change in CHANGES))
        start = time.monotonic()
        while (counts := Counter(read_lines(calls))) != expected and time.monotonic() - start < 2.5:
            time.sleep(0.05)
        process.terminate()
    assert counts == expected


def read_lines(path: Path) -> list[str]:
    """Return the lines of a file, or an empty list if it does not exist."""
    return path.read_text().splitlines() if path.exists() else []
