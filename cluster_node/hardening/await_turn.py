"""Wait until this node may install updates. The unit for updates runs this program as its ExecCondition.

    await-turn SETTINGS SECONDS

The exit code is 1 if the updates are skipped: this is not the node's night, or after SECONDS the other nodes still
cannot do without it. In the second case, POSTPONED has the time of the first skipped night, and the reason.
If that was over a week ago, the unit fails instead, which `cluster status` and an alert report.
"""

import sys
import time
from datetime import datetime
from pathlib import Path

from cluster_node.base.declared_services import running_services
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.turns import Turn, is_own_night, peers_objection

PAUSE = 15
POSTPONED = Path("/run/cluster/updates-postponed")
PATIENCE = 7.5 * 86400  # every node has had a second turn by then
SKIP, FAIL = 1, 255  # systemd.service(5), ExecCondition


def main() -> int:
    """Return 0 if the updates may begin."""
    turn, deadline = read_json(sys.argv[1]), time.monotonic() + float(sys.argv[2])
    if not is_own_night(turn, datetime.now()):
        print(f"this node updates on one night in {turn['nights']}, and not on this one")
        return skipped()
    while reason := objection(turn):
        if time.monotonic() + PAUSE > deadline:
            postpone(reason)
            return skipped()
        print(f"waiting: {reason}", flush=True)
        time.sleep(PAUSE)
    POSTPONED.unlink(missing_ok=True)
    return 0


def objection(turn: Turn) -> str:
    """Return why a peer or one of the node's services objects to updates; "" if none does."""
    own = (f"{service.name}: {reason}" for service in running_services() if (reason := service.objection()))
    return peers_objection(turn) or next(own, "")


def skipped() -> int:
    """Return the exit code for a night without updates."""
    return FAIL if time.time() - postponed_since() > PATIENCE else SKIP


def postponed_since() -> float:
    """Return when updates were first postponed, or the current time if they were not."""
    return float(POSTPONED.read_text("utf-8").split()[0]) if POSTPONED.exists() else time.time()


def postpone(reason: str) -> None:
    """Report that the updates are skipped."""
    print(f"updates are postponed: {reason}")
    POSTPONED.parent.mkdir(mode=0o755, exist_ok=True)
    write_atomically(POSTPONED, f"{postponed_since():.0f} {reason}\n", durable=False)
