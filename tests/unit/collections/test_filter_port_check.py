"""The filter `port_check`. Its shell code runs against a fake `ss` that prints prepared lines."""

import subprocess

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.filter.port_check import port_check

PYTHON = 'users:(("python3",pid=37,fd=3))'
HAPROXY = 'users:(("haproxy",pid=41,fd=7))'


def listener(at, who=""):
    return f"LISTEN 0 128 {at} 0.0.0.0:* {who}"


def check(folder, bind, first_look, later_looks=None):
    """Run the check for haproxy. Return its exit code and error output."""
    fake_ss = f"""ss() {{
        [ "${{*: -1}}" = "sport = :80" ] || return
        if [ -e looked ]; then echo '{later_looks or first_look}'; else touch looked; echo '{first_look}'; fi
    }}"""
    script = f"{fake_ss}\n{port_check(['*:8404', bind], 'haproxy')}"
    done = subprocess.run(["bash", "-c", script], cwd=folder, capture_output=True, text=True, check=False)
    return done.returncode, done.stderr


@pytest.mark.parametrize(
    ("bind", "at"),
    [
        ("*:80", "10.0.0.5:80"),
        ("10.0.0.5:80", "10.0.0.5:80"),
        ("10.0.0.5:80", "0.0.0.0:80"),
        ("10.0.0.5:80", "*:80"),
    ],
)
def test_another_program_on_the_port_is_named(tmp_path, bind, at):
    assert check(tmp_path, bind, listener(at, PYTHON)) == (1, f"port 80 is taken on this node by {PYTHON}\n")


@pytest.mark.parametrize(
    ("bind", "line"),
    [
        ("*:80", listener("0.0.0.0:80", HAPROXY)),
        ("*:80", listener("[::]:80", PYTHON)),
        ("10.0.0.5:80", listener("10.0.0.6:80", PYTHON)),
        ("*:81", listener("0.0.0.0:80", PYTHON)),
    ],
    ids=["the service itself", "only IPv6", "another address", "another port"],
)
def test_a_listener_without_a_conflict_is_accepted(tmp_path, bind, line):
    assert check(tmp_path, bind, line) == (0, "")


def test_a_service_that_is_just_starting_is_not_another_program(tmp_path):
    assert check(tmp_path, "*:80", listener("0.0.0.0:80"), listener("0.0.0.0:80", HAPROXY)) == (0, "")


def test_a_listener_that_stays_without_a_name_is_a_conflict(tmp_path):
    error = "port 80 is taken on this node by another program\n"
    assert check(tmp_path, "*:80", listener("0.0.0.0:80")) == (1, error)
