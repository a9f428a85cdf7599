"""The faults of a group of Pacemaker, and the control of the client that writes to its file system."""

import json
from collections.abc import Collection
from shlex import quote

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.drill_client import ClientControl, Found, Settings
from cluster_cli.control.faults import Fault, ImpossibleFaultError, Request, Victim
from cluster_cli.control.pacemaker.control import groups
from cluster_cli.nodes import ssh
from cluster_cli.services.pacemaker.configuration import configuration
from cluster_cli.services.pacemaker.parts import Group, Primitive

AGENTS = "/usr/lib/ocf/resource.d"
FAILING_AGENT = '#!/bin/sh\necho "ocf-exit-reason:a drill has broken this agent" >&2\nexit 1\n'


def members_of(victim: Victim, kind: str) -> list[Primitive]:
    """Return the group's resources with one class of agents. Raises ImpossibleFaultError if there is none."""
    name, part = victim.target.name.partition("/")[2], configuration(victim.workspace.topology)
    rows = (row for item in part.resources if isinstance(item, Group) and item.id == name for row in item.members)
    if found := [row for row in rows if row.agent.startswith(f"{kind}:")]:
        return found
    reason = f"the group has no resource of the class {kind}"
    raise ImpossibleFaultError("the fault could not be injected", where=victim.host.name, why=reason)


def kill_service(victim: Victim) -> Request:
    """Return the request to kill the group's service. Only Pacemaker starts it again."""
    unit = members_of(victim, "systemd")[-1].agent.partition(":")[2]
    return {"fault": "run", "words": ["systemctl", "kill", "--signal=KILL", unit]}


def break_stop(victim: Victim) -> Request:
    """Return the request to break an agent. Its next check fails, and then so does its stop."""
    path = "/".join([AGENTS, *members_of(victim, "ocf")[-1].agent.split(":")[1:]])
    return {"fault": "replace", "files": {path: FAILING_AGENT}, "units": [], "then": ["true"]}


FAULTS = (
    Fault("process-killed", "the group's service on {node} crashes", kill_service, only_this_service=True),
    Fault("stop-fails", "a resource on {node} fails and cannot be stopped", break_stop, seconds=30),
)


class DrillControl(ClientControl):
    """Works on the node that has the file system at the moment."""

    def active_host(self) -> Host | None:
        """Return the node that runs the group; None if there is none."""
        name = self.client.settings["group"]
        live = next(live for live in groups(self.workspace) if live.name == name)
        nodes = live.state()["resources"].get(name, {}).get("nodes", ())
        return self.workspace.host(nodes[0]) if nodes else None

    def prepare(self) -> Settings:
        """Create the client's directory in the file system."""
        folder, host = quote(self.client.settings["folder"]), self.active_host()
        result = ssh.run(host, f"mkdir -p -m 700 {folder} && sync {folder}/..") if host else None
        if not result or result.rc:
            reason = result.err.strip() if result else "the group does not run"
            raise ClusterError(
                f"the client `{self.client.name}` cannot write", why=reason, hint="see: cluster status"
            )
        return self.settings()

    def read(self, numbers: Collection[int]) -> Found:
        """Return the entries that the file system has now."""
        result = self.run_step("read", host, numbers) if (host := self.active_host()) else None
        return {"the file system": set(json.loads(result.stdout)) if result and not result.returncode else None}
