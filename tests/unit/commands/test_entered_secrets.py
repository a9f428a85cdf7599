"""`cluster secrets set` and `cluster secrets edit`."""

import os
import subprocess
from pathlib import Path

import pexpect
import pytest

from cluster_cli.security.secrets.store import Secrets
from tests import fork_server
from tests.fork_server import CLUSTER

TOPOLOGY = """\
name: shop
provider: podman
network: {subnet: 10.89.121.0/24}
nodes: {a: {}}
monitoring:
  nodes: [a]
  receivers: {pager: {webhook: {url_secret: pager_url, token: pager_token}}}
"""


@pytest.fixture(autouse=True)
def secrets(tmp_path, monkeypatch):
    for kind in ("CONFIG", "STATE"):
        monkeypatch.setenv(f"XDG_{kind}_HOME", str(tmp_path / kind.lower()))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    return Secrets.open(tmp_path / "secrets.yml", "shop")


def store(name, data):
    (path := Path.cwd() / "value").write_bytes(data)
    return fork_server.run(["secrets", "set", name, "--file", path, "-C", path.parent], os.environ)


@pytest.mark.parametrize(
    ("data", "value"),
    [
        (b"word", "word"),
        (b"\xef\xbb\xbfword\r\n", "word"),
        (b"0123\n", "0123"),
        (" {{ ä }}: #x \nsecond\n".encode(), " {{ ä }}: #x \nsecond"),
    ],
)
def test_a_file_is_stored_as_text(secrets, data, value):
    done = store("pager_token", data)
    assert (done.returncode, done.stdout) == (0, "pager_token is stored\n"), done.stderr
    assert secrets.get("pager_token") == value


def test_standard_input_replaces_one_value_and_the_history_has_only_its_name(secrets, tmp_path):
    secrets.ensure_all({"pager_token": lambda: "old", "other": lambda: "stays"})
    done = subprocess.run([CLUSTER, "secrets", "set", "pager_token"], input=b"n3w-value\n", capture_output=True)
    assert done.stdout == b"pager_token is replaced\n", done.stderr
    assert (secrets.get("pager_token"), secrets.get("other")) == ("n3w-value", "stays")
    state = b"".join(path.read_bytes() for path in (tmp_path / "state").rglob("*") if path.is_file())
    assert b"pager_token" in state
    assert b"n3w-value" not in state + done.stderr


def test_a_terminal_asks_twice_and_shows_nothing(secrets):
    answers = {"Value of pager_token: ": "hidden-word\n", "confirmation: ": "hidden-word\n"}
    shown = pexpect.run(f"{CLUSTER} secrets set pager_token", events=answers, timeout=120)
    assert secrets.get("pager_token") == "hidden-word"
    assert b"hidden-word" not in shown


@pytest.mark.parametrize(
    ("name", "data", "message"),
    [
        ("pager_token", b" \n", "is empty"),
        ("pager_token", b"\x05\x02\xff", "base64 -w0 FILE"),
        ("pager_url", b"pager.example.com", "is not a URL"),
        ("stats_password", b"word", "cluster secrets rotate stats_password"),
    ],
)
def test_a_bad_value_changes_nothing(secrets, name, data, message):
    secrets.ensure(name, lambda: "https://old")
    done = store(name, data)
    assert (done.returncode, message in " ".join(done.stderr.split())) == (2, True), done.stderr
    assert secrets.get(name) == "https://old"


def test_a_misspelt_name_is_pointed_out():
    assert 'did you mean "pager_token"' in store("pager_tokn", b"word").stderr


@pytest.mark.parametrize(("line", "code"), [("pager_token: typed", 0), ("- no map", 1)])
def test_the_editor_changes_the_secrets_and_a_mistake_can_be_corrected(secrets, monkeypatch, line, code):
    secrets.ensure("word", lambda: "w")
    for editor, expected in ((f"sed -i '$ a {line}'", code), ("sed -i '/no map/d'", 0)):
        monkeypatch.setenv("EDITOR", editor)
        assert subprocess.run([CLUSTER, "secrets", "edit"], stdin=subprocess.DEVNULL).returncode == expected
    assert secrets.names() == (["word"] if code else ["pager_token", "word"])
