"""Files and kernel settings that the hardening changes."""

from pathlib import Path

import pytest

from cluster_node.hardening import node

SU = """auth       sufficient pam_rootok.so
# Uncomment this to force users to be a member of group wheel
# auth       required   pam_wheel.so
@include common-auth
"""
WHEEL_RULE = "auth       required   pam_wheel.so use_uid group=sudo"


def test_other_settings_of_login_defs_are_kept() -> None:
    text = "# UMASK is the default umask value for\nUMASK\t\t022\nPASS_MAX_DAYS\t99999\n"
    merged = node.merged_login_defs(text, {"UMASK": "027", "HOME_MODE": "0750"})
    assert merged == (
        "# UMASK is the default umask value for\nUMASK\t027\nPASS_MAX_DAYS\t99999\nHOME_MODE\t0750\n"
    )


def test_merging_login_defs_again_changes_nothing() -> None:
    once = node.merged_login_defs("UMASK 022\n", {"UMASK": "027", "HOME_MODE": "0750"})
    assert node.merged_login_defs(once, {"UMASK": "027", "HOME_MODE": "0750"}) == once


@pytest.mark.parametrize("text", [SU, SU.replace("# auth       required   pam_wheel.so\n", "")])
def test_su_is_permitted_for_root_and_administrators(text: str) -> None:
    lines = node.merged_su(text, "sudo").splitlines()
    assert (
        lines.index("auth       sufficient pam_rootok.so")
        < lines.index(WHEEL_RULE)
        < lines.index("@include common-auth")
    )


def test_merging_su_again_changes_nothing() -> None:
    once = node.merged_su(SU, "sudo")
    assert node.merged_su(once, "sudo") == once


@pytest.mark.parametrize(("interfaces", "wanted"), [(("eth0", "eth0"), 1), (("eth0", "eth1"), 2)])
def test_reverse_path_filtering_is_loose_with_several_interfaces(
    monkeypatch: pytest.MonkeyPatch, interfaces: tuple[str, ...], wanted: int
) -> None:
    output = "".join(f"{number}: {name}    inet 10.0.{number}.1/24\n" for number, name in enumerate(interfaces))
    monkeypatch.setattr(node, "command_output", lambda *_: output)
    assert node.adapt_rp_filter({"net.ipv4.conf.*.rp_filter": 1, "a": 1}) == {
        "net.ipv4.conf.*.rp_filter": wanted,
        "a": 1,
    }


def test_only_later_files_override_kernel_settings(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "90-cluster.conf").write_text(
        "# a comment = 1\nnet.ipv4.tcp_rfc1337 = 0\n-net/ipv4/ip_forward=1\n"
    )
    (tmp_path / "60-before.conf").write_text("net.ipv4.tcp_syncookies = 0\n")
    monkeypatch.setattr(node, "SYSCTL_DIRS", (str(tmp_path),))
    overridden = node.overridden_keys("/etc/sysctl.d/80-cluster-hardening.conf")
    assert overridden == {"net.ipv4.tcp_rfc1337", "net.ipv4.ip_forward"}


def test_a_stricter_umask_is_kept() -> None:
    assert node.merged_login_defs("UMASK 077\n", {"UMASK": "027"}) == "UMASK\t077\n"
