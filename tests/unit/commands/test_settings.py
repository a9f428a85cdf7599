"""Applications get their settings from `cluster settings`, from files, and from a variable of playbooks."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.commands.main import main
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.security.secrets.application_settings import as_environment
from cluster_cli.security.secrets.declared import declaration_of, get_or_create_secret, needed_secrets
from cluster_cli.security.secrets.rotate import deploying_stages
from cluster_cli.security.secrets.store import Secrets
from tests.paths import ROOT

TOPOLOGY = (ROOT / "tests/golden/inventories/applications.yml").read_text()
PLAYBOOKS = "playbooks: {app: {file: app/site.yml}, other: {file: other/site.yml}}\n"
PLAY = """
- hosts: web1
  gather_facts: false
  vars: {{ansible_connection: local, ansible_become: false, ansible_python_interpreter: {python}}}
  tasks:
    - ansible.builtin.copy: {{content: "{{{{ cluster_applications.shop | to_json }}}}", dest: {path}}}
"""


@pytest.fixture
def workspace(tmp_path, monkeypatch):
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    monkeypatch.chdir(tmp_path)
    plays = {"app": PLAY.format(python=sys.executable, path=tmp_path / "seen.json"), "other": "- hosts: web1\n"}
    for name, play in plays.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "site.yml").write_text(play)
    (tmp_path / "topology.yml").write_text(TOPOLOGY + PLAYBOOKS)
    return Workspace.open(tmp_path)


@pytest.fixture
def secrets(workspace):
    store = Secrets.open(workspace.paths.secrets, "apps")
    for declaration in needed_secrets(workspace.topology):
        get_or_create_secret(store, declaration.name)
    tls_authority_of(workspace).issuing()
    return store


def run(capsys, *words):
    with pytest.raises(SystemExit) as end:
        sys.exit(main(["settings", *words]))
    return end.value.code or 0, *capsys.readouterr()


def test_the_settings_have_addresses_and_passwords(secrets, capsys):
    lines = set(run(capsys)[1].splitlines())
    assert lines > {
        "CA_FILE=/etc/cluster/applications/shop/ca.pem",
        "DATABASE_MAIN_HOST=10.0.0.11",
        "DATABASE_MAIN_READ_PORT=3307",
        f"DATABASE_MAIN_PASSWORD={secrets.get('database_main.shop')}",
        "CACHE_SESSIONS_SENTINELS=10.0.0.31:26379,10.0.0.32:26379,10.0.0.33:26379",
        f"CACHE_SESSIONS_PASSWORD={secrets.get('cache_sessions.shop')}",
        "CACHE_PAGES_TLS=true",
        f"CACHE_PAGES_PASSWORD={secrets.get('memcached_pages.app')}",
        "SHARE_UPLOADS_PATH=/srv/uploads",
        f"SECRET_SESSION_KEY={secrets.get('application_shop.session_key')}",
    }
    assert not [line for line in lines if line.startswith("CACHE_SESSIONS_HOST")]


@pytest.mark.usefixtures("secrets")
def test_a_playbook_gets_the_same_values(workspace, capsys, tmp_path):
    program = Path(sys.executable).with_name("ansible-playbook")
    argv = [program, "-i", workspace.paths.topology, tmp_path / "app/site.yml"]
    done = subprocess.run(argv, cwd=ROOT, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    seen = json.loads((tmp_path / "seen.json").read_text())
    assert seen.pop("ca_certificate") == tls_authority_of(workspace).root_certificate()
    assert seen == json.loads(run(capsys, "shop", "-o", "json")[1])


@pytest.mark.usefixtures("secrets")
def test_the_ca_is_written_on_request_but_replaces_no_other_file(workspace, capsys, tmp_path):
    for _ in range(2):
        assert f"CA_FILE={tmp_path}/ca.pem\n" in run(capsys, "--ca-file", "ca.pem")[1]
    assert (tmp_path / "ca.pem").read_text() == tls_authority_of(workspace).root_certificate()
    code, _, errors = run(capsys, "--ca-file", "topology.yml")
    assert (code, "other content" in errors) == (2, True)
    assert (tmp_path / "topology.yml").read_text() == TOPOLOGY + PLAYBOOKS


@pytest.mark.usefixtures("workspace")
@pytest.mark.parametrize(
    ("words", "code", "hint"), [((), 1, "cluster up"), (("shopp",), 2, "shop"), (("-n", "db1"), 2, "web1")]
)
def test_errors_name_the_next_step(capsys, words, code, hint):
    result = run(capsys, *words)
    assert result[:2] == (code, "")
    assert hint in result[2].splitlines()[-1]


@pytest.mark.parametrize("value", ["", "a b", "it's", 'a"b', "$HOME `id` \\ #", "two\nlines", "größe"])
def test_a_shell_reads_each_value_unchanged(value):
    script = as_environment({"secrets": {"key": value}}) + 'printf %s "$SECRET_KEY"'
    assert subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=True).stdout == value


@pytest.mark.parametrize(
    ("secret", "stages"),
    [
        ("database_main.shop", ["database", "application_settings", "app"]),
        ("cache_sessions.shop", ["caches", "application_settings", "load_balancer", "app"]),
        ("application_shop.session_key", ["application_settings", "app"]),
        ("cache_sessions.cluster", ["caches", "load_balancer"]),
    ],
)
def test_a_rotation_reaches_the_files_and_the_playbooks_that_have_the_secret(workspace, secret, stages):
    assert [stage.name for stage in deploying_stages(workspace, declaration_of(secret))] == stages


def test_certificates_are_valid_for_a_load_balancer_without_a_virtual_ip(workspace):
    wanted = workspace.render().host("db1").vars["certificates_wanted"]
    assert {row["name"] for row in wanted if "10.0.0.11" in row["addresses"]} == {"database-main"}
