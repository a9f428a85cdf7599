"""Mount points are recognised. The test uses a real mount namespace, and takes 0.3 s."""

import subprocess
import sys
from pathlib import Path

import pytest

NAMESPACE = ("unshare", "--map-root-user", "--mount")
REPORT = (
    "import sys; from cluster_node.base.mounts import is_mount_point; print(*map(is_mount_point, sys.argv[1:]))"
)


def test_a_bind_mount_within_one_file_system_is_a_mount_point(tmp_path: Path) -> None:
    if subprocess.run([*NAMESPACE, "true"], check=False).returncode:
        pytest.skip("this user cannot create a mount namespace")
    setup = "mkdir source bound && ln -s bound link && mount --bind source bound"
    script = f'{setup} && "$0" -c "$1" bound source link missing'
    output = subprocess.check_output([*NAMESPACE, "sh", "-c", script, sys.executable, REPORT], cwd=tmp_path)
    assert output.split() == [b"True", b"False", b"False", b"False"]
