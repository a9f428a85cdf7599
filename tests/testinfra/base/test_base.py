"""Tests of the basic settings of a node: names, packages, time zone, locale, kernel and administrator."""

import re

import files
import pytest

from cluster_cli.nodes.collect import Program
from cluster_node.packages.query import parse_installed, query_command

FIND_ADMIN = "read -r admin _ </etc/sudoers.d/90-cluster"
RESOLVE = """
import re, socket
block = re.search("^# BEGIN cluster .*?^# END cluster ", open("/etc/hosts").read(), re.MULTILINE | re.DOTALL)
lines = [line for line in block[0].splitlines() if not line.startswith("#")] if block else []
for name in [name for line in lines for name in line.split()[1:]]:
    print(name, socket.getaddrinfo(name, None)[0][4][0])
"""
TIMEZONE = """
import os, time
with open("/etc/timezone") as file:
    name = file.read().strip()
current = time.strftime("%z")
os.environ["TZ"] = name
time.tzset()
print(name, current, time.strftime("%z"))
del os.environ["TZ"]
time.tzset()
"""
READ_SYSCTL = """
import re
with open("/etc/sysctl.d/90-cluster.conf") as file:
    keys = re.findall(r"^([^#\\n]*) = ", file.read(), re.MULTILINE)
for key in keys:
    with open("/proc/sys/" + key.translate(str.maketrans("./", "/."))) as file:
        print(f"{key}={' '.join(file.read().split())}")
"""
READ_ADMIN_KEYS = """
import os
with open("/etc/sudoers.d/90-cluster") as file:
    admin = file.read().split(" ")[0]
with open(os.path.expanduser(f"~{admin}/.ssh/authorized_keys")) as file:
    print(file.read())
"""

# By family. The package manager runs only if the node has additional repositories.
LIST_REPOSITORIES = {
    "debian": 'set -- /etc/apt/sources.list.d/cluster-*; [ ! -e "$1" ] || '
    "apt-get indextargets --format '$(SOURCESENTRY)' 'Created-By: Packages'",
    "rhel": 'set -- /etc/yum.repos.d/cluster-*; [ ! -e "$1" ] || dnf --quiet repolist',
}
LIST_UNFINISHED = {
    "debian": "dpkg --audit; ls /var/lib/dpkg/updates",
    "rhel": "dnf --quiet --disablerepo='*' repoquery --duplicates",
}
COLLECT = {
    "hostname": files.content("/proc/sys/kernel/hostname", "/etc/hostname"),
    "resolved": Program(RESOLVE),
    "packages": query_command([]),
    "repositories": lambda node: LIST_REPOSITORIES[node.platform.family],
    "unfinished": lambda node: LIST_UNFINISHED[node.platform.family],
    "start ban": files.content("/usr/sbin/policy-rc.d"),
    "timezone": Program(TIMEZONE),
    "locale": lambda node: f'. {node.platform.names.locale_file}; echo "$LANG"; LC_ALL=$LANG locale charmap',
    "sysctl": Program(READ_SYSCTL),
    "sudo": f'{FIND_ADMIN}; runuser -u "$admin" -- sudo -n id -un',
    "keys": Program(READ_ADMIN_KEYS),
}


def test_hostname_is_set(node, observed):
    live, on_disk = observed["hostname"].stdout.split()
    names = next(host["names"] for host in node.vars["base_hosts"] if node.vars["base_hostname"] in host["names"])
    assert live == on_disk
    assert live.lower() in names


def test_node_names_resolve_to_their_addresses(node, observed):
    resolved = dict(line.split() for line in observed["resolved"].stdout.splitlines() if " " in line.strip())
    expected = {name: host["address"] for host in node.vars["base_hosts"] for name in host["names"]}
    assert resolved == expected


def test_own_name_does_not_resolve_to_loopback(node, observed):
    resolved = dict(line.split() for line in observed["resolved"].stdout.splitlines() if " " in line.strip())
    assert resolved[node.vars["base_hostname"]] == node.addresses["cluster"]


def test_package_repositories_are_in_use(node, observed):
    in_use = re.findall(r"^(?:\S*/)?cluster-([a-z0-9-]+)", observed["repositories"].stdout, re.MULTILINE)
    assert {*in_use} == {repository["name"] for repository in node.vars.get("base_repositories", [])}


def test_packages_are_installed(node, observed):
    installed = parse_installed(observed["packages"].stdout)
    expected = [name.split("=")[0] for name in node.vars["base_packages"]]
    assert [name for name in expected if name not in installed] == []


def test_no_package_is_half_installed(observed):
    assert observed["unfinished"].stdout.strip() == ""
    assert "exit 101" not in observed["start ban"].stdout, (
        "an interrupted run left /usr/sbin/policy-rc.d, which prevents packages from starting services"
    )


def test_timezone_is_set(node, observed):
    if not node.vars["base_timezone"]:
        pytest.skip("the topology names no time zone")
    name, offset, expected = observed["timezone"].stdout.split()
    assert name == node.vars["base_timezone"]
    assert offset == expected


def test_locale_exists(node, observed):
    if not node.vars["base_locale"]:
        pytest.skip("the topology names no locale")
    name, charmap = observed["locale"].stdout.split()
    assert name == node.vars["base_locale"]
    assert observed["locale"].stderr == ""
    assert charmap == "UTF-8" or not name.upper().endswith("UTF-8")


def test_kernel_settings_are_in_effect(node, observed):
    actual = dict(line.split("=", 1) for line in observed["sysctl"].stdout.splitlines())
    expected = {key: " ".join(str(value).split()) for key, value in node.vars["base_sysctl"].items()}
    assert actual == expected


def test_administrator_can_use_sudo_without_a_password(observed):
    assert observed["sudo"].stdout.strip() == "root", observed["sudo"].stderr


def test_keys_of_the_administrator_are_installed(node, observed):
    installed = observed["keys"].stdout.split()
    assert [key for key in node.vars["base_admin_keys"] if key.split()[1] not in installed] == []
