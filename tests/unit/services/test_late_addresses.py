"""Test that systemd keeps restarting the services that cannot start until the node has its IP address.

After a power failure, a node can take a long time to get its address.
"""

import re
from pathlib import Path

import pytest

from tests.paths import ROOT

COMMAND_WITH_ADDRESS = re.compile(r"^ExecStart=.+_address }}", re.MULTILINE)
RESTART_FOREVER = ("StartLimitIntervalSec=0", "RestartSec=1s")  # otherwise systemd gives up after five attempts


def count_units_with_address(role: Path) -> int:
    """Return how many units of a role get an address in their command."""
    return sum(bool(COMMAND_WITH_ADDRESS.search(path.read_text())) for path in role.glob("templates/*.j2"))


ROLES = [role for role in sorted((ROOT / "roles").iterdir()) if count_units_with_address(role)]


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.name)
def test_units_that_need_an_address_keep_restarting_until_the_node_has_it(role: Path) -> None:
    """Each setting in RESTART_FOREVER occurs in a role's templates at least once per unit that needs an address.

    The test counts per role instead of checking each unit file, because the settings can be in a separate drop-in.
    """
    text = "".join(path.read_text() for path in role.glob("templates/*.j2"))
    for setting in RESTART_FOREVER:
        assert text.count(setting) >= count_units_with_address(role), setting


def test_changing_the_restart_policy_of_memcached_does_not_restart_it() -> None:
    """The drop-in with the restart policy is not among the files whose change restarts Memcached.

    A restart would empty the cache.
    """
    tasks = (ROOT / "roles/memcached/tasks/service.yml").read_text()
    assert tasks.count("__memcached_restart") == 1
    assert 'helpers: ["{{ __memcached_restart }}"]' in tasks
