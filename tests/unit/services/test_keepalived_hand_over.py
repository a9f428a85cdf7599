"""Tests for the script that moves a virtual IP after its connections have closed. System programs are faked."""

import os
import subprocess
from pathlib import Path

import pytest

from .load_balancer.role_files import render_template

INSTANCES = [
    {"name": f"vip{i}", "router_id": i, "priority": 100, "virtual_address": f"10.0.0.{i}/24", "peers": []}
    for i in (1, 2)
]
# The fake `ip` reports that the node holds the first address as long as the file priority-vip1 contains 200.
# The fake `ss` reports one open connection at its first call, and none afterwards.
PROGRAMS = {
    "ip": 'case "$*" in *.1) grep -x 200 priority-vip1 || echo "moved with $(cat priority-vip1)" >>log;; esac',
    "ss": 'echo "open with $(cat priority-vip1)" >>log; [ -e seen ] || { touch seen; echo ESTAB; }',
    "nft": '[ "$1" = -f ] && echo "hold $(grep -o "10[0-9.]*[0-9] }" | tr -d " }")" >>log || echo release >>log',
    "systemctl": '[ "$1" != reload ] || echo "reload $2" >>log',
    "systemd-run": "",
}


@pytest.mark.parametrize(("preempt", "priority"), [(True, 0), (False, -254)])
def test_the_address_moves_after_the_last_connection(tmp_path: Path, preempt: bool, priority: int) -> None:
    variables = {
        "keepalived_instances": INSTANCES,
        "keepalived_address": "10.0.0.11",
        "keepalived_service": "haproxy",
        "keepalived_preempt": preempt,
        "__keepalived_track_files": str(tmp_path),
        "__keepalived_config": str(tmp_path / "keepalived.conf"),
    }
    for name, text in PROGRAMS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    for name in ("keepalived.conf", "hand-over.sh"):
        (tmp_path / name).write_text(render_template("keepalived", name, variables))
    (tmp_path / "priority-vip1").write_text("200\n")
    held = subprocess.check_output(
        ["bash", "hand-over.sh", "move", "vip1", "vip2"],
        cwd=tmp_path,
        env={"PATH": f"{tmp_path}:{os.environ['PATH']}"},
        text=True,
    )
    assert held == "vip1\n"
    steps = ["hold 10.0.0.1", "reload haproxy", "open with 200", "open with 200", f"moved with {priority}"]
    assert (tmp_path / "log").read_text().splitlines() == ["release", *steps, "release"]
    assert {path.read_text() for path in tmp_path.glob("priority-*")} == {"0\n"}
