"""The Debian mirrors of the host are read from its apt configuration."""

from cluster_cli.providers.containers.apt_sources import apt_options, translate_sources

DEB822 = """\
Types: deb deb-src
# a snapshot
URIs: http://mirror.example/debian
Suites: bookworm bookworm-updates
 bookworm-backports
Components: main non-free-firmware
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg

Types: deb
URIs: http://mirror.example/debian-security
Suites: bookworm-security
Components: main

Types: deb
URIs: http://packages.example/node
Suites: bookworm
Components: main
Signed-By: /usr/share/keyrings/node.gpg

Enabled: no
Types: deb
URIs: http://off.example/debian
Suites: bookworm
Components: main
"""

ONE_LINE = """\
# deb http://old.example/debian bookworm main
deb [arch=amd64] http://mirror.example/debian bookworm main contrib # ours
deb [signed-by=/etc/apt/keyrings/x.asc] http://x.example/debian bookworm main
deb http://x.example/apt stable main
deb-src http://mirror.example/debian bookworm main
"""


def test_deb822_keeps_debian_only():
    assert translate_sources([(".sources", DEB822)], "bookworm", "bookworm") == [
        "deb http://mirror.example/debian bookworm main non-free-firmware",
        "deb http://mirror.example/debian bookworm-updates main non-free-firmware",
        "deb http://mirror.example/debian-security bookworm-security main",
    ]


def test_a_one_line_source_is_translated_to_another_suite():
    assert translate_sources([(".list", ONE_LINE)], "bookworm", "trixie") == [
        "deb http://mirror.example/debian trixie main contrib"
    ]


def test_sources_without_the_main_suite_are_ignored():
    assert (
        translate_sources([(".list", "deb http://m.example/debian bookworm-updates main")], "bookworm", "bookworm")
        == []
    )


def test_apt_options_of_the_host_are_used_except_a_local_proxy():
    dump = (
        'Acquire::http::Proxy "http://proxy.example:3142";\n'
        'Acquire::https::Proxy "http://127.0.0.1:8080";\n'
        'Acquire::Check-Valid-Until "false";\n'
        'APT::Architecture "amd64";\n'
    )
    assert apt_options(dump) == {
        "Acquire::http::Proxy": "http://proxy.example:3142",
        "Acquire::Check-Valid-Until": "false",
    }


def test_a_rolling_suite_has_no_suite_for_updates():
    assert translate_sources([(".sources", DEB822)], "bookworm", "sid") == [
        "deb http://mirror.example/debian sid main non-free-firmware"
    ]
