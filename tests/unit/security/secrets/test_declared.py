"""The list of known secrets matches the stages and the roles."""

import re
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.render.load import parse
from cluster_cli.render.stages import STAGES
from cluster_cli.security.secrets.declared import (
    DECLARATIONS,
    DECLARATIONS_BY_NAME,
    get_or_create_secret,
    needed_secrets,
)
from cluster_cli.security.secrets.store import Secrets
from tests.paths import ROOT

ROLES = ROOT / "roles"
PLAIN = "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes: {a: {address: 10.0.0.11}}\n"
LAB = PLAIN + "provider: podman\ntime: {servers: [a]}\n"


@pytest.mark.parametrize("known", DECLARATIONS, ids=lambda known: known.name)
def test_declared_secrets_have_a_description_a_generator_and_a_use(known: SecretDeclaration) -> None:
    assert known.purpose
    assert not known.purpose.endswith(".")
    # MySQL accepts at most 32 characters for a replication source, and a lab's IPMI controller 16.
    assert len(known.generate()) >= (16 if known.name == "lab_controllers" else 32)
    assert known.generate() != known.generate()
    assert set(known.stages) <= {stage.name for stage in STAGES}
    assert known.stages or known.why_not_rotatable


def test_names_are_unique() -> None:
    assert len(DECLARATIONS_BY_NAME) == len(DECLARATIONS)


def test_a_topology_gets_the_secrets_it_needs() -> None:
    names = {"ssh_host_authority", "ssh_user_authority"}
    assert {secret.name for secret in needed_secrets(parse(PLAIN))} >= names
    assert "ntp_key" not in {secret.name for secret in needed_secrets(parse(PLAIN))}
    assert {secret.name for secret in needed_secrets(parse(LAB))} >= names | {"operator_key", "ntp_key"}


def test_roles_look_up_only_declared_secrets() -> None:
    texts = [path.read_text() for path in ROLES.rglob("*") if path.suffix in (".yml", ".j2")]
    used = {name for text in texts for name in re.findall(r"'cluster\.core\.secret', '([^']+)'", text)}
    assert used
    assert {f"{name}<account>" if name.endswith(".") else name for name in used} <= DECLARATIONS_BY_NAME.keys()


@pytest.fixture
def secrets(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Secrets:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return Secrets.open(tmp_path / "secrets.yml", "shop")


def test_a_declared_secret_is_created_at_its_first_use(secrets: Secrets) -> None:
    assert get_or_create_secret(secrets, "ntp_key") == secrets.entry("ntp_key")


def test_a_dry_run_stores_nothing(secrets: Secrets) -> None:
    assert get_or_create_secret(secrets, "ntp_key", dry=True).value
    assert not secrets.path.exists()


def test_an_undeclared_secret_must_exist(secrets: Secrets) -> None:
    with pytest.raises(ClusterError, match="no secret called 'mine'"):
        get_or_create_secret(secrets, "mine")
    secrets.ensure("mine", lambda: "by hand")
    assert get_or_create_secret(secrets, "mine").value == "by hand"
