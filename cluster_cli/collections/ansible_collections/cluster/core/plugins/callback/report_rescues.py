"""Report whether a `rescue` section handles a failure. The events of ansible-runner lack this information."""

from __future__ import annotations

import os
from typing import Any

from ansible.plugins.callback import CallbackBase

DOCUMENTATION = r"""
name: report_rescues
type: aggregate
short_description: Print after each failed task whether the failure is rescued
description:
  - The command C(cluster) reads the printed line, to avoid showing a rescued failure as a failed task.
  - Prints nothing unless the environment variable CLUSTER_RUN_FOLDER is set. C(cluster) sets it.
author: the cluster maintainers
"""

RESCUED, NOT_RESCUED = "the failure is rescued", "the failure is not rescued"  # see runs/ansible_events.py


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """Print one line after each failure."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "cluster.core.report_rescues"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Remember the play."""
        self.play = play

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Print whether the failure is rescued.

        A failure is recognized as not rescued if Ansible has already removed the node from the play.
        """
        if os.environ.get("CLUSTER_RUN_FOLDER") and not ignore_errors:
            self._display.display(NOT_RESCUED if result.host.name in self.play._removed_hosts else RESCUED)
