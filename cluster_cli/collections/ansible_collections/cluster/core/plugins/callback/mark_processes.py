"""Mark all processes that a run starts on the nodes, so that the next run finds them after an interruption."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase

DOCUMENTATION = r"""
name: mark_processes
type: aggregate
short_description: Put the name of the run into the environment of each process that the run starts on a node
description:
  - If a module starts a program such as apt-get, the program continues after the connection to the node is lost.
  - The next run finds such a program by the environment variable CLUSTER_RUN (cluster_node/sent/lock.py).
    Services do not have this variable, because systemd starts them.
author: the cluster maintainers
"""


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """Add the variable CLUSTER_RUN to the environment of all plays."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "cluster.core.mark_processes"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Add the variable before the first play. CLUSTER_RUN_FOLDER is the directory of the run."""
        if folder := os.environ.get("CLUSTER_RUN_FOLDER"):
            for play in playbook.get_plays():
                play.environment = [*(play.environment or []), {"CLUSTER_RUN": Path(folder).name}]
