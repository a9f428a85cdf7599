"""Stands in for `cluster VERB -C TOPOLOGY`. Files beside the topology say how it answers."""

import json
import sys
from pathlib import Path

verb, folder = sys.argv[1], Path(sys.argv[3]).parent
with (folder.parent / "calls").open("a") as calls:
    calls.write(" ".join((verb, folder.name, *(word for word in sys.argv[6:] if word != "--plain"))) + "\n")
if verb == "status":
    is_changed = (folder / "changed").exists()
    problems = ["web1 is down"] if (folder / "breaks").exists() and is_changed else []
    alert = {"name": "Slow", "summary": "slow", "state": "firing", "severity": "warning"}
    fires = (folder / "always-warns").exists() or ((folder / "warns").exists() and is_changed)
    nodes = {"web1": {"reachable": not (folder / "far").exists()}}
    print(json.dumps({"healthy": not problems, "problems": problems, "nodes": nodes, "alerts": [alert] * fires}))
elif verb == "plan":
    print(json.dumps({"changes": [{"node": "web1", "stage": "web", "task": "Write"}]}))
    sys.exit(3)
elif (folder / "locked").exists():
    (folder / "locked").unlink()
    sys.exit(75)
elif (folder / "fails").exists():
    sys.exit("error: web1: a task failed")
else:
    (folder / "changed").touch()
    print(json.dumps({"changed": 2}))
