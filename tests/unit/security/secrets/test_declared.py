"""The list of known secrets matches the stages and the roles."""

import re
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.render.load import parse
from cluster_cli.render.stages import STAGES
from cluster_cli.security.secrets.declared import BY_NAME, DECLARED, needed_secrets, value_of
from cluster_cli.security.secrets.store import Secrets
from tests.paths import ROOT

ROLES = ROOT / "roles"
PLAIN = "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes: {a: {address: 10.0.0.11}}\n"
LAB = PLAIN + "provider: podman\ntime: {servers: [a]}\n"


@pytest.mark.parametrize("known", DECLARED, ids=lambda known: known.name)
def test_declared_secrets_have_a_description_a_generator_and_a_use(known: SecretDeclaration) -> None:
    assert known.what
    assert not known.what.endswith(".")
    assert len(known.make()) >= 32  # the longest password that MySQL accepts for a replication source
    assert known.make() != known.make()
    assert set(known.stages) <= {stage.name for stage in STAGES}
    assert known.stages or known.fixed


def test_names_are_unique() -> None:
    assert len(BY_NAME) == len(DECLARED)


def test_a_topology_gets_the_secrets_it_needs() -> None:
    names = {"ssh_host_authority", "ssh_user_authority"}
    assert {known.name for known in needed_secrets(parse(PLAIN))} >= names
    assert "ntp_key" not in {known.name for known in needed_secrets(parse(PLAIN))}
    assert {known.name for known in needed_secrets(parse(LAB))} >= names | {"operator_key", "ntp_key"}


def test_every_lookup_in_a_role_is_of_a_declared_secret() -> None:
    texts = [path.read_text() for path in ROLES.rglob("*") if path.suffix in (".yml", ".j2")]
    asked = {name for text in texts for name in re.findall(r"'cluster\.core\.secret', '([^']+)'", text)}
    assert asked
    assert asked <= BY_NAME.keys()


@pytest.fixture
def secrets(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Secrets:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return Secrets.open(tmp_path / "secrets.yml", "shop")


def test_a_declared_secret_is_created_at_its_first_use(secrets: Secrets) -> None:
    assert value_of(secrets, "ntp_key") == secrets.entry("ntp_key")


def test_a_dry_run_stores_nothing(secrets: Secrets) -> None:
    assert value_of(secrets, "ntp_key", dry=True).value
    assert not secrets.path.exists()


def test_an_undeclared_secret_must_exist(secrets: Secrets) -> None:
    with pytest.raises(ClusterError, match="no secret called 'mine'"):
        value_of(secrets, "mine")
    secrets.ensure("mine", lambda: "by hand")
    assert value_of(secrets, "mine").value == "by hand"
