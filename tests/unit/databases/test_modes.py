"""Each replication mode either supports a command or explains why it does not."""

import pytest

from cluster_cli.databases.modes import MODES
from cluster_cli.topology.databases import MODES as ENGINES


def test_the_modes_are_those_of_the_topology() -> None:
    assert set(MODES) == {mode for modes in ENGINES.values() for mode in modes}


@pytest.mark.parametrize("mode", MODES)
def test_missing_commands_are_explained(mode: str) -> None:
    found = MODES[mode]
    commands = {
        "failover": found.failover,
        "hold": found.hold,
        "release": found.hold,
        "rejoin": found.rejoin,
        "recover": found.recovery,
    }
    assert set(found.missing_commands) == {name for name, part in commands.items() if part is None}
