"""Mount points are recognised. The test uses a real mount namespace, and takes 0.3 s."""

import subprocess
import sys
from pathlib import Path

import pytest

from cluster_node.base import mounts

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


@pytest.mark.parametrize(
    ("fstab", "unit", "folder", "missing"),
    [
        ("UUID=1 TMP/mysql xfs nofail 0 2", "", "mysql", "TMP/mysql is in TMP/fstab"),
        (r"/dev/sdb TMP/big\040disk/ xfs defaults", "", "link", "TMP/big disk/ is in TMP/fstab"),
        ("", "[Mount]\nWhere=TMP/mysql\n", "mysql", "TMP/mysql is in TMP/data.mount"),
        ("  # /dev/sdb TMP/mysql\n/dev/sdc TMP/my xfs\n/dev/sda / ext4\n/swap none swap", "", "mysql", ""),
    ],
)
def test_a_missing_mount_is_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, fstab: str, unit: str, folder: str, missing: str
) -> None:
    (tmp_path / "link").symlink_to(tmp_path / "big disk/mysql")
    for variable, name, text in (("FSTAB", "fstab", fstab), ("ENABLED_UNITS", "data.mount", unit)):
        (tmp_path / name).write_text(text.replace("TMP", str(tmp_path)))
        monkeypatch.setattr(mounts, variable, str(tmp_path / name))
    message = mounts.describe_missing_mount(str(tmp_path / folder)).replace(str(tmp_path), "TMP")
    assert message.partition(" but is not mounted")[0] == missing
