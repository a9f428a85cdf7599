"""The deploy script that pyinfra runs for each node. It has one operation per account, file and unit."""

import json
from collections.abc import Callable
from pathlib import Path

from pyinfra import host
from pyinfra.operations import apt, files, server, systemd

node = json.loads(Path(host.data.content).read_text())
apt.packages(packages=node["packages"], no_recommends=True)
for account in node["accounts"]:
    server.user(user=account, system=True, ensure_home=False)
written = {row["dest"]: files.put(**row) for row in node["files"]}


def if_changed(fragment: str) -> Callable[[], bool]:
    """Return a function that tells whether a file with `fragment` in its path was changed."""
    matching = [result for path, result in written.items() if fragment in path]
    return lambda: any(result.did_change() for result in matching)


# Ignore errors of sysctl, because some kernel settings cannot be changed in a container.
server.shell(commands=["sysctl --system || true"], _if=if_changed("/sysctl.d/"))
systemd.daemon_reload(_if=if_changed("/systemd/"))
for unit in node["units"]:
    systemd.service(service=unit, running=True, enabled=True)
    systemd.service(service=unit, restarted=True, _if=if_changed(f"/{unit.split('.')[0]}"))
