"""`cluster up` asks before it removes nodes and replaces services, unless an option gives consent."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.operations import apply
from cluster_cli.operations.existing.consent import Consent

TOPOLOGY = "name: shop\nprovider: podman\nnodes: {a: {}}\n"


@pytest.mark.parametrize(
    ("words", "removes", "replaces"),
    [
        ([], False, False),
        (["--remove-nodes"], True, False),
        (["--replace-services"], False, True),
        (["-y"], True, True),
        (["--yes", "--node", "a"], False, True),  # a run on some nodes never removes others
    ],
)
def test_options_give_consent_in_advance(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, words: list[str], removes: bool, replaces: bool
) -> None:
    """-y confirms both prompts. --remove-nodes and --replace-services each confirm only their own prompt."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    consents: list[bool] = []

    def run_up(_workspace: object, request: apply.Request, consent: Consent) -> None:
        consents.extend((bool(request.to_remove), consent.everything))
        raise ClusterError("far enough")

    monkeypatch.setattr(apply, "removed_nodes", lambda _: ["b"])
    monkeypatch.setattr(apply, "run_up", run_up)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    CliRunner().invoke(cluster, ["up", str(tmp_path), *words], obj=Session())
    assert consents == [removes, replaces]
