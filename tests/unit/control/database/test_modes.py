"""Each replication mode either supports a command or explains why it does not."""

import pytest

from cluster_cli.control.database.modes import MODES
from cluster_cli.topology.databases import MODES as ENGINES


def test_the_modes_match_the_topology_schema() -> None:
    assert set(MODES) == {mode for modes in ENGINES.values() for mode in modes}


@pytest.mark.parametrize("mode", MODES)
def test_missing_commands_are_explained(mode: str) -> None:
    implementation = MODES[mode]
    commands = {
        "failover": implementation.failover,
        "hold": implementation.hold,
        "release": implementation.hold,
        "rejoin": implementation.rejoin,
        "recover": implementation.recovery,
    }
    assert set(implementation.missing_commands) == {name for name, handler in commands.items() if handler is None}
