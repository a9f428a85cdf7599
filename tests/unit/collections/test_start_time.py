"""A server counts as outdated if its configuration files changed while it was starting.

A server reads these files at the beginning of its start, so it misses later changes.
"""

import time
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils.running_settings import Server
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import service_config
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules.group_replication import Node

RECOVERY = 300  # how many seconds the server takes to start


def settings_are_unknown(module: Any) -> bool:
    return Server(module).settings_in_use() is None


def service_is_outdated(module: Any) -> bool:
    return bool(service_config.Service(module).outdated_lists())


def group_member_is_outdated(module: Any) -> bool:
    return bool(Node(module).is_outdated())


@pytest.mark.parametrize("is_outdated", [settings_are_unknown, service_is_outdated, group_member_is_outdated])
def test_files_are_compared_with_the_beginning_of_the_start(
    is_outdated: Callable[[Any], bool], tmp_path: Path, unit: dict[str, Any]
) -> None:
    path = tmp_path / "settings.cnf"
    path.write_text("[mysqld]\n")

    params = {"config": str(path), "settings": {}, "my_cnf": "", "unit": "none", "service": "none", "client": []}
    if is_outdated is not settings_are_unknown:
        params |= {"config": [str(path)], "restart_config": []}
    written = time.time()
    for start, expected in ((written - 1, True), (written + 1, False)):
        unit.update(InactiveExitTimestamp=start * 1e6, ActiveEnterTimestamp=(start + RECOVERY) * 1e6)
        assert is_outdated(SimpleNamespace(params=params)) is expected
