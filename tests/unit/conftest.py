"""Set up all unit tests.

This makes the Ansible collection importable as `ansible_collections`, the name by which its plugins import each
other. It also removes Hypothesis's time limit for property tests.
"""

import gc
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import settings

from cluster_cli.base.caller import Caller, called_by
from cluster_cli.providers.traits import CONTAINERS, PROVIDERS
from tests.unit.fake_caller import FakeCaller
from tests.unit.providers.fake import IMPLEMENTATION, VIRTUAL_MACHINES, FakeProvider, Hypervisor

sys.path.insert(0, str(Path(__file__).parents[2] / "cluster_cli" / "collections"))
gc.set_threshold(100_000)  # as in `cluster`; frequent collections would take a tenth of the time
settings.register_profile("patient", deadline=None)
settings.load_profile("patient")


@pytest.fixture(scope="session", autouse=True)
def own_places(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Hide the user's clusters. A known cluster with a name that a test uses would change its result."""
    with pytest.MonkeyPatch.context() as patch:
        for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
            patch.setenv(name, str(tmp_path_factory.mktemp(name.lower())))
        patch.delenv("CLUSTER_TOPOLOGY", raising=False)
        yield


@pytest.fixture
def caller() -> Iterator[FakeCaller]:
    """Receive the events and questions of the operations that the test calls."""
    fake = FakeCaller()
    with called_by(Caller(fake.events.append, fake.ask)):
        yield fake


@pytest.fixture
def hypervisor(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hypervisor:
    """Use the fake provider: `provider: podman` is a lab, and `provider: docker` is production.

    The fake borrows these names, because the model reads the valid names when it is imported.
    """
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setitem(PROVIDERS, "podman", replace(CONTAINERS, implementation=IMPLEMENTATION))
    monkeypatch.setitem(PROVIDERS, "docker", VIRTUAL_MACHINES)
    FakeProvider.hypervisor = Hypervisor()
    return FakeProvider.hypervisor
