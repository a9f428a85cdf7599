"""The page of daemons lists every daemon, and the daemons that decide who may write or serve have a watchdog."""

import re
from pathlib import Path

import pytest

from tests.paths import ROOT

PAGE = (ROOT / "docs/reference/daemons.md").read_text(encoding="utf-8")
ROW = re.compile(r"^\| `(cluster-\S+)` \|.*\| (\w+) \|$", re.MULTILINE)
DECIDING = dict(ROW.findall(PAGE.partition("## Other daemons")[0]))
# The template of each unit whose name does not follow from the template's name.
UNITS = {"watch": "vip-watch", "receiver": "log-receiver", "shipper": "log-shipper"}
UNITS |= {name: f"galera-{name}" for name in ("reform", "catch-up", "numbering")}
# These units run our code only to start other software, or for a single job.
NOT_DAEMONS = ("zookeeper", "scratch@", "connections")


def daemons() -> dict[str, str]:
    """Return the settings of each unit whose main process is a program of cluster_node and keeps running."""
    found = {}
    for path in ROOT.glob("roles/*/templates/*.service.j2"):
        name, text = path.name.removesuffix(".service.j2").removeprefix("cluster-"), settings(path)
        is_ours = re.search(r"^ExecStart=.*(python3|_run }})", text, re.MULTILINE)
        if is_ours and "Type=oneshot" not in text and name not in NOT_DAEMONS:
            found[f"cluster-{UNITS.get(name, name)}"] = text
    return found


def settings(template: Path) -> str:
    """Return a unit's template, with the drop-in for its watchdog if it has one."""
    paths = (template, template.with_name(template.name.replace(".service", "-watchdog.conf")))
    return "".join(path.read_text(encoding="utf-8") for path in paths if path.exists())


def test_the_page_lists_every_daemon_with_its_watchdog() -> None:
    limits = {unit: "".join(re.findall(r"WatchdogSec=(\w+)", text)) or "none" for unit, text in daemons().items()}
    assert dict(ROW.findall(PAGE)) == limits


@pytest.mark.parametrize("unit", DECIDING)
def test_systemd_restarts_a_deciding_daemon_that_hangs(unit: str) -> None:
    text = daemons()[unit]
    assert "WatchdogSec=" in text
    assert re.search("^Restart=(always|on-failure)$", text, re.MULTILINE)
    assert "WatchdogSignal=SIGKILL" in text, "the default signal would write the daemon's secrets to a core dump"
    families = re.findall(r"'([\w ]+)' \| cluster.core.sandbox", text)
    may_notify = all("AF_UNIX" in each for each in families) or "RestrictAddressFamilies=AF_UNIX" in text
    assert may_notify, "the sandbox blocks the messages to systemd"
