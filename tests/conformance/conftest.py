"""Run each step for each service of an example. Only one lab exists at a time."""

import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from cluster_cli.platforms import PLATFORMS
from tests.e2e.conftest import lab_folder, no_abandoned_labs, own_places, pytest_runtest_logreport  # noqa: F401
from tests.paths import ROOT

from .examples import Example, examples
from .lab import Lab, running
from .subject import Subject
from .system import System

sys.path.append(str(ROOT / "cluster_cli/collections"))  # makes the collection importable as `ansible_collections`


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--example", action="append", choices=list(examples()), help="default: all examples")
    parser.addoption("--image", default="", help="run the examples on this base image; needs --release")
    parser.addoption("--release", choices=list(PLATFORMS), help="the system of that image")


def pytest_configure(config: pytest.Config) -> None:
    if bool(config.getoption("image", "")) != bool(config.getoption("release", "")):
        raise pytest.UsageError("give both an image and its release, for example IMAGE=ubuntu:24.04 RELEASE=noble")


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    chosen = [examples()[name] for name in metafunc.config.getoption("example") or examples()]
    subjects = [Subject(example, service) for example in chosen for service in example.services]
    metafunc.parametrize("subject", subjects, ids=str)


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Finish one example before the next. Its steps stay in the order in which they are written."""
    own = [item for item in items if item.path.is_relative_to(Path(__file__).parent)]
    others = [item for item in items if item not in own]
    items[:] = [*others, *sorted(own, key=lambda item: item.callspec.params["subject"].example.name)]


class Labs(ExitStack):
    """Provides the lab of the current example."""

    example: Example | None = None
    lab: Lab | None = None

    def of(self, example: Example, root: Path, system: System) -> Lab:
        """Return the lab of an example. For a new example, remove the previous lab first."""
        if example != self.example:
            self.close()
            self.example, self.lab = example, None
            self.lab = self.enter_context(running(example, lab_folder(root / example.name), system))
        if self.lab is None:
            pytest.fail(f"the example {example.name} could not be set up; see the first error", pytrace=False)
        return self.lab


@pytest.fixture(scope="session")
def labs() -> Iterator[Labs]:
    with Labs() as provider:
        yield provider


@pytest.fixture
def lab(
    labs: Labs, subject: Subject, tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config
) -> Lab:
    system = System(pytestconfig.getoption("image"), pytestconfig.getoption("release") or "")
    if obstacle := system.obstacle(subject.example):
        pytest.skip(f"the example {subject.example.name} cannot run on {system.release}: {obstacle}")
    return labs.of(subject.example, tmp_path_factory.getbasetemp(), system)
