"""Stop a run if the user requests it, or if the run has lost its lock on the cluster.

The run stops between two tasks, so that no task is interrupted.
"""

from __future__ import annotations

import os
from pathlib import Path
from time import CLOCK_BOOTTIME, clock_gettime, sleep
from typing import Any

from ansible.plugins.callback import CallbackBase

DOCUMENTATION = r"""
name: stop_between_tasks
type: aggregate
short_description: Stop a run between two tasks if a stop file exists or the lock on the cluster has expired
description:
  - Before each task, checks whether the file named in the environment variable CLUSTER_STOP_FILE exists. If it
    does, interrupts Ansible as Ctrl-C does. At that moment, no task is running on any node.
  - Also interrupts Ansible if the lease (the time limit) of the cluster's lock has expired. The file named in
    CLUSTER_LEASE_FILE contains the expiry time, in seconds of CLOCK_BOOTTIME. The lease can expire just because
    the control machine was suspended, so the plugin first waits to see whether the lease is renewed.
author: the cluster maintainers
"""


# How long to wait for an expired lease to be renewed. A renewal starts every 20 seconds. The rest of the time is
# for busy nodes, which respond slowly.
RENEWAL_SECONDS = 45


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """Check the stop file and the lease before every task."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "cluster.core.stop_between_tasks"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:  # noqa: ARG002
        """Interrupt the run if the stop file exists or the lease has expired."""
        stop_file, lease_file = (os.environ.get(name) for name in ("CLUSTER_STOP_FILE", "CLUSTER_LEASE_FILE"))
        if (stop_file and Path(stop_file).exists()) or (
            lease_file and has_expired(Path(lease_file), RENEWAL_SECONDS)
        ):
            # Do not send SIGINT, because Ansible forwards it to the workers of the previous task. If a worker dies
            # while it still holds the lock of the result queue, Ansible waits for that lock forever.
            raise KeyboardInterrupt


def has_expired(lease: Path, timeout: float) -> bool:
    """Return whether a lease has expired and is not renewed within `timeout` seconds.

    The file `lease` contains the expiry time in seconds of CLOCK_BOOTTIME, or 0 if the lease is lost.
    """
    deadline = clock_gettime(CLOCK_BOOTTIME) + timeout
    while (expiry := float(lease.read_text())) < (now := clock_gettime(CLOCK_BOOTTIME)):
        if expiry == 0 or now > deadline:
            return True
        sleep(0.2)
    return False
