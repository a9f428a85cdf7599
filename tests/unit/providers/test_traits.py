"""Code outside providers/ asks for a provider's traits, never for its name."""

import re

import pytest

from cluster_cli.providers.interface import Provider
from cluster_cli.providers.loading import provider_class
from cluster_cli.providers.traits import PROVIDERS
from tests.paths import ROOT

METHODS = {
    "creates_nodes": ("create", "run", "remove", "destroy"),
    "has_power_switch": ("shut_down", "power_off", "power_on"),
    "builds_images": ("build_images",),
    "simulates_sites": ("cuts", "set_cuts"),
}
NAMES = "|".join(PROVIDERS.keys() - {"existing"})  # "existing" is also the name of a stage
# A message may print `{topology.provider}`.
ASKS_FOR_A_NAME = re.compile(rf"""\bis_lab\b|topology\.provider\b(?!}})|["']({NAMES})["']|\.noun [=!]=""")
NOT_A_PROVIDER = (
    "KNOWN_CONTAINER_TYPES",  # Ansible's names for the types of virtualisation
    "DOCKER_UNIT",  # a service on the user's machines
    "EXTRAS",  # the optional dependencies of this program
    *(f'    "{traits.section}": "' for traits in PROVIDERS.values()),  # the examples in the reference
)


def test_no_code_outside_of_providers_asks_for_a_name() -> None:
    paths = [*ROOT.glob("cluster_cli/**/*.py"), *ROOT.glob("tests/testinfra/**/*.py")]
    assert not [
        f"{path.relative_to(ROOT)}: {line.strip()}"
        for path in paths
        if not path.is_relative_to(ROOT / "cluster_cli/providers")
        for line in path.read_text(encoding="utf-8").splitlines()
        if ASKS_FOR_A_NAME.search(line) and not line.startswith(NOT_A_PROVIDER)
    ]


@pytest.mark.parametrize("name", PROVIDERS)
def test_a_provider_has_the_methods_of_its_traits(name: str) -> None:
    traits = PROVIDERS[name]
    for trait, methods in METHODS.items():
        for method in methods:
            is_implemented = getattr(provider_class(traits), method) is not getattr(Provider, method)
            assert is_implemented == getattr(traits, trait), method
