"""Record on this node which services may be replaced, so that the question is not repeated.

The argument is a JSON document with these keys:

keys        The ids of the services that may be replaced.
makes_way   Pairs of a systemd unit to stop and the configuration file of the service that needs its port.
"""

import json
import sys
from pathlib import Path

ACCEPTED = Path("/var/lib/cluster/accepted.json")


def known() -> dict[str, list[object]]:
    """Return the recorded consent."""
    try:
        return dict(json.loads(ACCEPTED.read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):
        return {}


def remember(new: dict[str, list[object]]) -> None:
    """Add to the recorded consent."""
    before = known()
    merged = before | {
        key: [*before.get(key, []), *(each for each in rows if each not in before.get(key, []))]
        for key, rows in new.items()
    }
    ACCEPTED.parent.mkdir(mode=0o700, exist_ok=True)
    draft = ACCEPTED.with_suffix(".new")
    draft.write_text(json.dumps(merged, indent=1), encoding="utf-8")
    draft.rename(ACCEPTED)


if __name__ == "__main__":
    remember(json.loads(sys.argv[1]))
