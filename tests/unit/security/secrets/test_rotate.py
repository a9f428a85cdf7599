"""Tests for which secrets can be rotated, and for the step at which an interrupted rotation continues."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.commands.show.secrets import rotation_note, secrets_document
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.operations import rotation
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets import rotate
from cluster_cli.security.secrets.declared import DECLARATIONS_BY_NAME, needed_secrets
from cluster_cli.security.secrets.store import Secrets

TOPOLOGY = """\
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {a: {address: 10.0.0.11}, b: {address: 10.0.0.12}}
time: {servers: [a]}
"""


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    for name in ("CONFIG", "STATE"):
        monkeypatch.setenv(f"XDG_{name}_HOME", str(tmp_path / name.lower()))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    return Workspace.open(tmp_path)


@pytest.fixture
def secrets(workspace: Workspace) -> Secrets:
    store = Secrets.open(workspace.paths.secrets, "shop")
    store.ensure_all({secret.name: secret.generate for secret in needed_secrets(workspace.topology)})
    return store


def rotation_error(workspace: Workspace, name: str) -> str:
    with pytest.raises(ClusterError) as caught:
        rotate.require_rotatable(workspace, name)
    assert caught.value.code == Exit.USAGE
    return str(caught.value)


def test_a_mistyped_name_has_a_hint(workspace: Workspace) -> None:
    assert 'did you mean "ntp_key"?' in rotation_error(workspace, "ntp_kye")


def test_an_unused_secret_is_refused(workspace: Workspace) -> None:
    assert "nothing in this cluster uses stats_password" in rotation_error(workspace, "stats_password")


def test_the_error_says_why_a_secret_cannot_be_rotated(
    workspace: Workspace, monkeypatch: pytest.MonkeyPatch
) -> None:
    fixed = SecretDeclaration(
        "root_key",
        "x",
        hexadecimal_key,
        lambda _: (),
        (),
        why_not_rotatable="every node would have to be made anew",
    )
    monkeypatch.setitem(DECLARATIONS_BY_NAME, "root_key", fixed)
    assert "every node would have to be made anew" in rotation_error(workspace, "root_key")


def test_a_rotation_starts_continues_and_ends(workspace: Workspace, secrets: Secrets) -> None:
    declaration = rotate.require_rotatable(workspace, "ntp_key")
    before = secrets.get("ntp_key")
    assert rotate.current_step(secrets, declaration) == "accept"
    assert rotate.current_step(secrets, declaration) == "accept"  # interrupted, and repeated
    assert secrets.get("ntp_key") == before
    assert rotate.complete_step(secrets, declaration) == "use"
    assert rotate.current_step(secrets, declaration) == "use"
    assert rotate.complete_step(secrets, declaration) == "drop"
    assert rotate.current_step(secrets, declaration) == "drop"
    assert rotate.complete_step(secrets, declaration) is None
    assert secrets.get("ntp_key") != before


def test_a_missing_secret_is_an_error(workspace: Workspace) -> None:
    secrets = Secrets.open(workspace.paths.secrets, "shop")
    with pytest.raises(ClusterError, match="no secret called 'ntp_key'"):
        rotate.current_step(secrets, rotate.require_rotatable(workspace, "ntp_key"))


def test_the_list_has_everything_except_the_values(workspace: Workspace, secrets: Secrets) -> None:
    secrets.ensure("mine", lambda: "by hand, and long")
    secrets.advance("ntp_key", hexadecimal_key)
    document = secrets_document(workspace.topology, secrets)
    rows = {row["name"]: row for row in document["secrets"]}
    assert rows["ntp_key"]["rotation"] == "accept"
    assert rotation_note(rows["ntp_key"]).startswith("rotation in progress: accept the new value")
    assert rows["mine"]["rotates"] is False
    assert rows["ssh_user_authority"]["stages"] == ["ssh_trust", "access"]
    values = [text for secret in secrets.entries().values() for text in secret.all_values]
    assert not [value for value in values if value in str(document)]


def test_the_list_has_the_secrets_that_up_will_create(workspace: Workspace) -> None:
    document = secrets_document(workspace.topology, Secrets.open(workspace.paths.secrets, "shop"))
    assert {row["there"] for row in document["secrets"]} == {False}
    assert not workspace.paths.secrets.exists()


def test_the_old_value_can_be_kept_until_applications_changed(
    workspace: Workspace, secrets: Secrets, monkeypatch: pytest.MonkeyPatch
) -> None:
    steps: list[str] = []
    monkeypatch.setattr(rotation, "rotate_step", lambda _, __, step, **___: steps.append(step) or Exit.OK)
    args = ["secrets", "rotate", "ntp_key", "-C", str(workspace.paths.topology.parent)]
    result = CliRunner().invoke(cluster, [*args, "--keep-old"], obj=Session())
    assert "ntp_key has a new value, and the old one still works" in result.output
    assert steps == ["accept", "use"]
    assert len(secrets.entry("ntp_key").accepted_values) == 2
    assert CliRunner().invoke(cluster, args, obj=Session()).exit_code == 0
    assert steps == ["accept", "use", "use", "drop"]


def test_the_error_for_a_password_that_cannot_be_rotated_has_a_hint(workspace: Workspace) -> None:
    assert "stop the units" in rotation_error(workspace, "kerberos_key")
