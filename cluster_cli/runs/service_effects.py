"""The effects of tasks on services, from the results of the Ansible modules.

Check mode writes no files. So a service with a changed configuration finds the old file, and its task reports no
change. `Expected` corrects that: it remembers the files that would change, by node.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

SERVICE, STOPPED = "cluster.core.service_config", "cluster.core.ended_units"
Raw = Mapping[str, Any]


def effect(module: str, result: Raw) -> str:
    """Return the effect of a task on services, such as `restart mariadb`; empty for none."""
    given = arguments(result)
    if module == SERVICE and "service" in given:
        return f"{'restart' if result.get('restart_omitted') else result.get('action')} {given['service']}"
    if module == STOPPED:
        return f"stop {', '.join(given.get('names', ()))}"
    return ""


def arguments(result: Raw) -> Raw:
    """Return the arguments of a module call."""
    found: Raw = (result.get("invocation") or {}).get("module_args") or {}
    return found


@dataclass
class Expected:
    """Corrects the results of service tasks in check mode.

    Attributes:
        files: The files that would change, by node.
    """

    files: dict[str, set[str]] = field(default_factory=dict)

    def __call__(self, raw: dict[str, Any]) -> dict[str, Any]:
        """Return an event of ansible-runner as it would be without check mode, as far as known."""
        data = raw.get("event_data") or {}
        result = data.get("res")
        if raw.get("event") != "runner_on_ok" or not isinstance(result, dict):
            return raw
        if result.get("changed"):
            self.files.setdefault(data["host"], set()).update(written(result))
        elif data.get("task_action") == SERVICE and (action := self.action(data["host"], arguments(result))):
            return raw | {"event_data": data | {"res": result | {"changed": True, "action": action}}}
        return raw

    def action(self, node: str, given: Raw) -> str:
        """Return what a service will do because of changed files; empty for nothing."""
        changed = self.files.get(node, set())
        if reads(given.get("restart_config"), changed):
            return "restart"
        if reads(given.get("config"), changed):
            return "reload" if given.get("reload", True) else "restart"
        return ""


def reads(paths: object, changed: set[str]) -> bool:
    """Return whether one of these files, or a file in one of these directories, would change."""
    known = [str(path) for path in paths] if isinstance(paths, list) else []
    return any(name == path or name.startswith(f"{path.rstrip('/')}/") for path in known for name in changed)


def written(result: Raw) -> Iterator[str]:
    """Yield the files that a task would write."""
    yield from result.get("paths") or ()
    found = result.get("diff") or ()
    for row in [found] if isinstance(found, dict) else found:
        if isinstance(row, dict) and str(row.get("after_header", "")).startswith("/"):
            yield str(row["after_header"]).split(" ", 1)[0]
