"""Load plugins once in the main process, before Ansible forks its workers."""

from __future__ import annotations

import gc
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import connection_loader, filter_loader, lookup_loader, test_loader
from ansible.template import Templar, trust_as_template

DOCUMENTATION = r"""
name: preload
type: aggregate
short_description: Load filters, tests and lookups before the first task, and use all processors
description:
  - Ansible forks a worker for each node and task. Each worker must load all plugins that were not preloaded.
    For the lookups of this collection, that takes 0.2 seconds per worker.
  - Loaded objects are excluded from garbage collection, so that workers share their memory pages.
  - Mitogen binds its processes to CPUs. On a machine with two or three CPUs, it reserves a whole CPU for its
    multiplexer (FixedPolicy in its affinity.py). The kernel's scheduler distributes the processes better, so this
    plugin disables the binding.
author: the cluster maintainers
"""


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """Load the plugins when the playbook starts."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "cluster.core.preload"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:  # noqa: ARG002
        """Load filters, tests and lookups. gc.freeze keeps their memory pages shared with the workers."""
        gc.set_threshold(100_000)  # most workers exit before a garbage collection is due
        for path in (Path(__file__).parents[1] / "lookup").glob("*.py"):
            lookup_loader.get(f"cluster.core.{path.stem}")
        connection_loader.get("ansible.builtin.ssh", class_only=True)  # for the test of new firewall rules
        for loader in (filter_loader, test_loader):
            list(loader.all())
        Templar().template(trust_as_template("{{ [1] | length }}"))  # builds Jinja's lexer
        if constants.DEFAULT_STRATEGY.startswith(("mitogen", "cluster.core.")):
            use_all_processors()
        gc.freeze()


def use_all_processors() -> None:
    """Disable the processor affinity that Mitogen sets."""
    from ansible_mitogen import affinity

    affinity.policy = affinity.Policy()
