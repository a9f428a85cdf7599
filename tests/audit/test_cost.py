"""Check that the security features do not slow down the first `cluster up` too much.

The test alternates between runs that have all security features and runs that have none, and compares their times.
"""

import json
import os
from pathlib import Path
from statistics import median
from typing import Any

import yaml

from tests.e2e.conftest import running_lab
from tests.e2e.support.command import CHECKOUT

PAIRS = int(os.environ.get("CLUSTER_COST_PAIRS", "2"))
# The limit for the time with security features divided by the time without them. With seven nodes on two cores,
# the measured ratio is 1.66. One cause is that the security features double the number of verification checks.
MAX_RATIO = 1.85


def lab_topology(name: str, third_octet: int) -> dict[str, Any]:
    """Return the topology in inventories/lab, with this name and with this third octet in its subnet."""
    text = (CHECKOUT / "inventories/lab/topology.yml").read_text()
    topology: dict[str, Any] = yaml.safe_load(text.replace("10.89.40.", f"10.89.{third_octet}."))
    return topology | {"name": name}


def with_security(topology: dict[str, Any]) -> dict[str, Any]:
    """Return the topology with operators and an audit trail added."""
    operators = {"alice": {"role": "admin"}, "bob": {"role": "operator"}, "carol": {"role": "read-only"}}
    return topology | {"access": {"operators": operators}, "audit": {"collectors": topology["time"]["servers"]}}


def without_security(topology: dict[str, Any]) -> dict[str, Any]:
    """Return the lab without firewall, hardening, TLS, operators and audit trail."""
    for balancer in topology["load_balancers"].values():
        balancer["frontends"] = {
            key: frontend for key, frontend in balancer["frontends"].items() if "tls" not in frontend
        }
    return topology | {"firewall": {"enabled": False}, "hardening": {"enabled": False}}


def test_security_features_cost_little_time(tmp_path: Path) -> None:
    seconds: dict[str, list[float]] = {"off": [], "on": []}
    for number in range(PAIRS):
        for kind, configure in (("off", without_security), ("on", with_security)):
            topology = configure(lab_topology(f"cost-{kind}", 66))
            with running_lab(tmp_path / f"{kind}{number}", yaml.safe_dump(topology, sort_keys=False)) as stack:
                report = stack.first.json
            seconds[kind].append(report["seconds"])
            stages = {stage["name"]: round(stage["seconds"], 1) for stage in report["stages"]}
            print(f"security {kind}: {report['seconds']:.1f} s {json.dumps(stages)}")
    ratio = median(seconds["on"]) / median(seconds["off"])
    print(f"cold up, security on / off, medians of {PAIRS}: {ratio:.2f}")
    assert ratio < MAX_RATIO, seconds
