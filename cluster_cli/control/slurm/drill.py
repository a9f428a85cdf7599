"""Judge the jobs of a drill by Slurm's promise: it saves a job up to ten seconds after accepting it."""

import json
from collections.abc import Collection
from itertools import takewhile

from cluster_cli.base.caller import tell
from cluster_cli.base.counts import count
from cluster_cli.control.drill_client import ClientControl, Found

WINDOW_JOBS = 10  # the client submits at most one job in a second


def unsaved(accepted: Collection[int], found: Collection[int]) -> set[int]:
    """Return the missing jobs if they follow each other, and are few enough for the window; otherwise none."""
    ordered, missing = sorted(accepted), {*accepted} - {*found}
    run = set(takewhile(missing.__contains__, ordered[ordered.index(min(missing)) :])) if missing else set()
    return run if run == missing and len(run) <= WINDOW_JOBS else set()


class DrillControl(ClientControl):
    """Reports the jobs that were lost within the window, but does not fail the drill for them."""

    def read(self, numbers: Collection[int]) -> Found:
        """Return the jobs that exist, and those that Slurm had not saved yet."""
        results = (self.run_step("read", self.workspace.host(node), numbers) for node in self.client.nodes)
        found = next((set(json.loads(result.stdout)) for result in results if not result.returncode), None)
        if found and (lost := unsaved(numbers, found)):
            tell(f"Slurm lost {count(len(lost), 'job')} that it had accepted, but not yet saved; that is allowed")
            found |= lost
        return {"the service": found}
