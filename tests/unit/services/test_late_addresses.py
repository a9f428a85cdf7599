"""Services that can start only once the node has its address, which may take long after a power failure."""

import re
from pathlib import Path

import pytest

from tests.paths import ROOT

COMMAND_WITH_ADDRESS = re.compile(r"^ExecStart=.+_address }}", re.MULTILINE)
UNTIL_IT_WORKS = ("StartLimitIntervalSec=0", "RestartSec=1s")  # otherwise systemd gives up after five attempts


def with_address(role: Path) -> int:
    """Return how many units of a role get an address in their command."""
    return sum(bool(COMMAND_WITH_ADDRESS.search(path.read_text())) for path in role.glob("templates/*.j2"))


ROLES = [role for role in sorted((ROOT / "roles").iterdir()) if with_address(role)]


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.name)
def test_units_with_an_address_start_until_they_have_it(role: Path) -> None:
    """The settings may be in a drop-in of their own, so they are counted per role."""
    text = "".join(path.read_text() for path in role.glob("templates/*.j2"))
    for setting in UNTIL_IT_WORKS:
        assert text.count(setting) >= with_address(role), setting


def test_the_restart_of_memcached_can_change_without_a_restart() -> None:
    """A restart empties the cache."""
    tasks = (ROOT / "roles/memcached/tasks/service.yml").read_text()
    assert tasks.count("__memcached_restart") == 1
    assert 'helpers: ["{{ __memcached_restart }}"]' in tasks
