"""Derive the effects of tasks on services from the results of the Ansible modules.

In check mode, Ansible writes no files. The task that restarts or reloads a service therefore sees the old
configuration file, and wrongly reports no change. `CheckModeCorrector` corrects that result by remembering which
files would change on each node. It also remembers which packages would be installed, because otherwise every role
that needs a missing package would report it.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

SERVICE_MODULE, STOP_MODULE = "cluster.core.service_config", "cluster.core.ended_units"
PACKAGES_MODULE, KUBERNETES_MODULE = "cluster.core.packages", "cluster.core.kubernetes"
Raw = Mapping[str, Any]


def describe_effect(module: str, result: Raw) -> str:
    """Return the effect of a task on services, such as `restart mariadb`, or "" if there is none."""
    args = module_arguments(result)
    if module == SERVICE_MODULE and "service" in args:
        return f"{'restart' if result.get('restart_omitted') else result.get('action')} {args['service']}"
    if module == STOP_MODULE:
        return f"stop {', '.join(args.get('names', ()))}"
    if args.get("output_as_report") or module == KUBERNETES_MODULE:
        return "; ".join(result.get("actions", ()))
    return ""


def module_arguments(result: Raw) -> Raw:
    """Return the arguments of a module call."""
    args: Raw = (result.get("invocation") or {}).get("module_args") or {}
    return args


@dataclass
class CheckModeCorrector:
    """Corrects the results of service and package tasks in check mode.

    Attributes:
        files: The files that would change, by node. Unit files in which only comments would change are left out.
        packages: The packages that would be installed, by node.
    """

    files: dict[str, set[str]] = field(default_factory=dict)
    packages: dict[str, set[str]] = field(default_factory=dict)

    def __call__(self, raw: dict[str, Any]) -> dict[str, Any]:
        """Return an ansible-runner event as it would be without check mode, as far as that can be predicted."""
        data = raw.get("event_data") or {}
        result = data.get("res")
        if raw.get("event") != "runner_on_ok" or not isinstance(result, dict):
            return raw
        if data.get("task_action") == PACKAGES_MODULE and result.get("missing"):
            planned = self.packages.setdefault(data["host"], set())
            if planned.issuperset(result["missing"]):
                return raw | {"event_data": data | {"res": result | {"changed": False}}}
            planned.update(result["missing"])
        elif result.get("changed"):
            written = set(written_files(result)).difference(result.get("comments_only") or ())
            self.files.setdefault(data["host"], set()).update(written)
        elif data.get("task_action") == SERVICE_MODULE and (
            action := self.action(data["host"], module_arguments(result))
        ):
            return raw | {"event_data": data | {"res": result | {"changed": True, "action": action}}}
        return raw

    def action(self, node: str, args: Raw) -> str:
        """Return the action that the changed files would cause for a service: "restart", "reload" or ""."""
        changed = self.files.get(node, set())
        if would_change(args.get("restart_config"), changed):
            return "restart"
        if would_change(args.get("config"), changed):
            return "reload" if args.get("reload", True) else "restart"
        return ""


def would_change(paths: object, changed: set[str]) -> bool:
    """Return whether one of these files, or a file in one of these directories, would change."""
    watched = [str(path) for path in paths] if isinstance(paths, list) else []
    return any(name == path or name.startswith(f"{path.rstrip('/')}/") for path in watched for name in changed)


def written_files(result: Raw) -> Iterator[str]:
    """Yield the files that a task would write."""
    yield from result.get("paths") or ()
    diff = result.get("diff") or ()
    for row in [diff] if isinstance(diff, dict) else diff:
        if isinstance(row, dict) and str(row.get("after_header", "")).startswith("/"):
            yield str(row["after_header"]).split(" ", 1)[0]
