"""Record on this node which services may be replaced, so that the user is not asked again.

The argument is a JSON document with these keys:

keys        The ids of the services that may be replaced.
makes_way   A list of pairs. The first item is a systemd unit that must stop to free its port. The second item is
            the configuration file of the service that needs the port.
"""

import json
import sys
from pathlib import Path

ACCEPTED = Path("/var/lib/cluster/accepted.json")


def read_consent() -> dict[str, list[object]]:
    """Return the recorded consent."""
    try:
        return dict(json.loads(ACCEPTED.read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):
        return {}


def record_consent(new: dict[str, list[object]]) -> None:
    """Add to the recorded consent."""
    before = read_consent()
    merged = before | {
        key: [*before.get(key, []), *(item for item in rows if item not in before.get(key, []))]
        for key, rows in new.items()
    }
    ACCEPTED.parent.mkdir(mode=0o700, exist_ok=True)
    temporary = ACCEPTED.with_suffix(".new")
    temporary.write_text(json.dumps(merged, indent=1), encoding="utf-8")
    temporary.rename(ACCEPTED)


if __name__ == "__main__":
    record_consent(json.loads(sys.argv[1]))
