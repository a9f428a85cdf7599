"""A time server gets the sources of the machine's former time service, or else those of its distribution."""

import json
from pathlib import Path

import pytest

from cluster_node.ntp.sources import own_sources

CONFIG, SAVED = "/etc/chrony/chrony.conf", "/var/lib/cluster/originals/etc%chrony%chrony.conf"
DEFAULT = ["pool 2.debian.pool.ntp.org iburst", "sourcedir /run/chrony-dhcp"]
DEFAULT_TEXT = "# a comment\n" + "\n".join(DEFAULT) + "\nmakestep 1 3\nconfdir /etc/chrony/conf.d\n"
LEASE = 'lease {{\n  interface "eth0";\n  option ntp-servers {};\n  renew 1;\n}}\n'
TIMESYNCD = "/etc/systemd/timesyncd.conf"


def sources(root: Path, former: str, files: dict[str, str], leases: str = "", *, public: bool = True) -> list[str]:
    """Return the sources of a machine on which an earlier run has replaced the package `former` by chrony."""
    replaced = {"packages": ["chrony"], "removed": [former]} if former != "chrony" else {}
    files = {
        "/var/lib/cluster/ledger.json": json.dumps({"replaced": [CONFIG], **replaced}),
        "/usr/share/chrony/chrony.conf": DEFAULT_TEXT,
        SAVED: DEFAULT_TEXT,
        CONFIG: "peer 192.0.2.12 key 1\nlocal stratum 10 orphan\n",
        **files,
    }
    for name, text in files.items():
        (root / name[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / name[1:]).write_text(text)
    return own_sources(root, CONFIG, ["chrony"], leases, public=public)


@pytest.mark.parametrize(
    ("former", "files", "expected"),
    [
        ("systemd-timesyncd", {TIMESYNCD: "[Time]\n#NTP=\n"}, DEFAULT),
        ("systemd-timesyncd", {TIMESYNCD: "FallbackNTP=192.0.2.1\n"}, ["server 192.0.2.1 iburst"]),
        (
            "systemd-timesyncd",
            {TIMESYNCD: "NTP=192.0.2.1\n", f"{TIMESYNCD}.d/a.conf": "NTP=\nNTP=a.example 2001:db8::1\n"},
            ["pool a.example iburst", "server 2001:db8::1 iburst"],
        ),
        ("systemd-timesyncd", {"/etc/ntpsec/ntp.conf": "server long-gone.example\n"}, DEFAULT),
        ("", {"/run/systemd/netif/links/2": "DNS=192.0.2.2\nNTP=192.0.2.3\n"}, ["server 192.0.2.3 iburst"]),
        ("", {"/run/NetworkManager/devices/2": "dhcp4.ntp_servers=192.0.2.4\n"}, ["server 192.0.2.4 iburst"]),
        (
            "",
            {
                "/var/lib/dhcp/dhclient.eth0.leases": LEASE.format("192.0.2.1")
                + LEASE.format("192.0.2.5,192.0.2.6")
            },
            ["server 192.0.2.5 iburst", "server 192.0.2.6 iburst"],
        ),
        (
            "ntpsec",
            {
                "/etc/ntpsec/ntp.conf": "server 127.127.1.0\nserver a.example nts minpoll 4\nincludefile more\n",
                "/etc/ntpsec/more": "pool b.example # ours\nrestrict default\n",
            },
            ["server a.example iburst nts", "pool b.example iburst"],
        ),
        ("openntpd", {"/etc/openntpd/ntpd.conf": "servers a.example\n"}, ["pool a.example iburst"]),
        (
            "chrony",
            {
                SAVED: "refclock PHC /dev/ptp0 poll 3\nallow all\nconfdir /etc/chrony/conf.d\n",
                "/etc/chrony/conf.d/a.conf": "Server a.example nts\nntstrustedcerts /etc/a.pem\n",
            },
            ["refclock PHC /dev/ptp0 poll 3", "server a.example nts", "ntstrustedcerts /etc/a.pem"],
        ),
        (
            "chrony",
            {SAVED: "sourcedir /run/chrony-dhcp\n", "/run/chrony-dhcp/eth0.sources": "server 192.0.2.1\n"},
            ["sourcedir /run/chrony-dhcp"],
        ),
        ("chrony", {SAVED: "local stratum 8\n"}, DEFAULT),
        (
            "chrony",
            {SAVED: "", "/usr/share/chrony/chrony.conf": "", "/etc/os-release": 'ID="rocky"\n'},
            ["pool 2.rocky.pool.ntp.org iburst"],
        ),
    ],
)
def test_the_sources_of_a_machine(tmp_path: Path, former: str, files: dict[str, str], expected: list[str]) -> None:
    assert sources(tmp_path, former, files) == expected


def test_the_lease_of_dhcpcd_counts(tmp_path: Path) -> None:
    assert sources(tmp_path, "", {}, "routers=192.0.2.1\nntp_servers='192.0.2.7'\n") == ["server 192.0.2.7 iburst"]


def test_a_container_asks_no_public_pool(tmp_path: Path) -> None:
    files = {SAVED: DEFAULT_TEXT + "sourcedir /etc/a\n", "/etc/a/a.sources": "pool 1.ntp.ubuntu.com nts\n"}
    assert sources(tmp_path, "chrony", files, public=False) == ["sourcedir /run/chrony-dhcp"]


def test_a_source_does_not_lose_its_key_silently(tmp_path: Path) -> None:
    with pytest.raises(SystemExit, match=r"192\.0\.2\.1 is authenticated with a key"):
        sources(tmp_path, "chrony", {SAVED: "server 192.0.2.1 key 7\n"})
