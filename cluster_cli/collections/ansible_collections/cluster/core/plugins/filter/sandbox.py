"""Restrict a systemd unit."""

from __future__ import annotations

from collections.abc import Collection

DOCUMENTATION = """
name: sandbox
author: the cluster maintainers
short_description: Return the restrictions that systemd units have in common
description:
  - A new restriction in this filter changes all units that use the filter, so all of them are restarted.
  - The filter does not set capabilities, accounts, or access to files. Each unit file sets those itself.
options:
  _input: {description: 'Address families that the unit can use, separated by spaces.', type: str, required: true}
  without: {description: 'Restrictions to omit for this unit.', type: list, elements: str, default: []}
  calls: {description: 'System calls that the unit needs besides @system-service.', type: str, default: ''}
  hide_processes:
    description: Whether to hide processes of other accounts, and all files in /proc that are not about processes,
      such as /proc/meminfo.
    type: bool
    default: false
"""

EXAMPLES = """
service: |
  [Service]
  ProtectSystem=strict
  {{ 'AF_INET AF_UNIX' | cluster.core.sandbox(without=['MemoryDenyWriteExecute']) }}
"""

RETURN = """
_value: {description: 'Lines for the section C([Service]).', type: str}
"""


def sandbox(families: str, without: Collection[str] = (), calls: str = "", *, hide_processes: bool = False) -> str:
    """Return the restrictions (systemd.exec(5)). Keep their order: a new order would restart the units."""
    lines = [
        "ProtectKernelTunables=yes",
        "ProtectKernelModules=yes",
        "ProtectKernelLogs=yes",
        "ProtectControlGroups=yes",
        "ProtectClock=yes",
        "ProtectHostname=yes",
        *(("ProtectProc=invisible", "ProcSubset=pid") if hide_processes else ()),
        "LockPersonality=yes",
        "MemoryDenyWriteExecute=yes",
        f"RestrictAddressFamilies={families}",
        "RestrictNamespaces=yes",
        "RestrictRealtime=yes",
        "RestrictSUIDSGID=yes",
        "RemoveIPC=yes",
        "SystemCallArchitectures=native",
        f"SystemCallFilter=@system-service {calls}".rstrip(),
        "SystemCallErrorNumber=EPERM",
    ]
    return "\n".join(line for line in lines if line.partition("=")[0] not in without)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, object]:
        """Return the filters by name."""
        return {"sandbox": sandbox}
