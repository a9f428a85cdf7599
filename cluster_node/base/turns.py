"""Tell whether the other nodes can do without this one, before it updates or restarts something by itself.

`turn` is the result of `turn_vars` in cluster_cli/contract/peers.py. The node asks its peers over SSH, as the
administrator's account, for the state of their units.
"""

import random
import subprocess
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

NEEDED_UNITS = "/etc/cluster/needed-units"
UPDATE_UNITS = ("apt-daily-upgrade.service", "dnf-automatic.service")
MARK = Path("/run/cluster-renew/restarting")  # systemd removes the directory when the renewal ends
SHOW = f"systemctl show -p Id,ActiveState,SubState {' '.join(UPDATE_UNITS)} $(cat {NEEDED_UNITS} 2>/dev/null)"
QUESTION = f"ls {MARK} 2>/dev/null; {SHOW} || sudo -n {SHOW}"  # without D-Bus, only root can ask systemd
RESTARTING = "is restarting a service"
ANSWER_SECONDS = 30
Turn = Mapping[str, Any]


def is_own_night(turn: Turn, now: datetime) -> bool:
    """Return whether the window that began last is one in which this node has a slot. `now` is local time."""
    hours, minutes = map(int, turn["window"].split(":"))
    day = (now - timedelta(hours=hours, minutes=minutes)).toordinal()
    return bool(day % turn["nights"] == turn["night"])


def peers_objection(turn: Turn) -> str:
    """Return why this node must stay up, or "" if none of its groups lacks more members than it may."""
    problem_of = ask_all(turn)
    for group in turn["groups"]:
        problems = [f"{peer} {problem_of[peer]}" for peer in group["peers"] if problem_of[peer]]
        if len(problems) > group["may_be_down"]:
            return f"{group['title']}: {'; '.join(problems)}"
    return ""


@contextmanager
def restarting_alone(turn: Turn, seconds: float) -> Iterator[None]:
    """Wait until no peer restarts a service, and make the peers wait meanwhile. Go ahead anyway after `seconds`.

    A node sets its mark before it looks for the others', so two nodes cannot miss each other.
    """
    deadline = time.monotonic() + seconds
    MARK.parent.mkdir(exist_ok=True)
    MARK.touch()
    while RESTARTING in ask_all(turn).values() and time.monotonic() < deadline:
        MARK.unlink()
        time.sleep(random.uniform(0.5, 2))
        MARK.touch()
    try:
        yield
    finally:
        MARK.unlink()


def ask_all(turn: Turn) -> dict[str, str]:
    """Return the result of `ask` for each peer."""
    peers = list(dict.fromkeys(peer for group in turn["groups"] for peer in group["peers"]))
    with ThreadPoolExecutor(4) as pool:
        return dict(zip(peers, pool.map(lambda peer: ask(turn, peer), peers), strict=True))


def ask(turn: Turn, peer: str) -> str:
    """Return why a peer cannot be relied on, or "" if it is up."""
    ssh = ["ssh", "-n", "-o", "BatchMode=yes", "-o", "ConnectTimeout=5", peer, QUESTION]
    command = ["timeout", str(ANSWER_SECONDS), "runuser", "-u", turn["user"], "--", *ssh]
    result = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode:
        return f"does not answer ({' '.join(result.stderr.split()) or 'timed out'})"
    return problem_in(result.stdout, goes_first=peer < turn["node"])


def problem_in(answer: str, *, goes_first: bool) -> str:
    """Return the problem in a peer's answer to QUESTION, or "".

    Args:
        goes_first: Whether this node yields if the peer is asking at the same moment. That happens if their clocks
            or time zones differ.
    """
    if str(MARK) in answer:
        return RESTARTING
    blocks = (dict(line.partition("=")[::2] for line in block.splitlines()) for block in answer.split("\n\n"))
    units = [unit for unit in blocks if "Id" in unit]
    for unit in units:
        if unit["Id"] not in UPDATE_UNITS and unit["ActiveState"] not in ("active", "reloading"):
            return f"does not run {unit['Id']}"
        if unit["ActiveState"] in ("activating", "deactivating") and (
            goes_first or unit["SubState"] != "condition"
        ):
            return f"is busy with {unit['Id']}"
    return "" if units else "does not report its services"
