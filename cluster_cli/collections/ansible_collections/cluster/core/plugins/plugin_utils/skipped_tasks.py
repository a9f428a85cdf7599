"""Find out in Ansible's main process whether a task is skipped, so that no worker has to start for it."""

from __future__ import annotations

from typing import Any

from ansible._internal import _task
from ansible.errors import AnsibleError
from ansible.template import Templar


def result_if_skipped(host: Any, task: Any, variables: dict[str, Any]) -> tuple[Any, ...]:
    """Return the arguments of `send_task_result` for a skipped task, or () if the task needs a worker."""
    if task.loop is not None or task.loop_with or task.delegate_to or task.no_log:
        return ()
    condition = false_condition(task, variables)
    if condition is None and is_installed_by_base(task, variables):
        condition = "a package is missing"
    if condition is None:
        return ()
    with _task.TaskContext.create(task=task, task_vars=dict(variables), host_name=host.name):
        unified = _task.UnifiedTaskResult.record_conditional_false(condition)
        unified.finalize_registered_values()
    return host, task, unified


def false_condition(task: Any, variables: dict[str, Any]) -> Any:
    """Return the first false condition of a task. Return None if there is none, or if one has an error."""
    if not (conditions := task.when):
        return None
    templar = Templar(task.get_loader(), variables | {"ansible_search_path": task.get_search_path()})
    try:
        return next((condition for condition in conditions if not templar.evaluate_conditional(condition)), None)
    except AnsibleError:  # the worker reports the error
        return None


def is_installed_by_base(task: Any, variables: dict[str, Any]) -> bool:
    """Return whether the task would install only packages that the role `base` has installed in this run.

    Such a task can be skipped. It exists only so that its role also works without `base`. The packages of `base`
    are known to be installed, because a node on which `base` fails runs no further tasks.
    """
    if task.action != "cluster.core.packages" or task.register:
        return False
    if "__base_state" not in variables or variables.get("role_name") == "base":
        return False
    templar = Templar(task.get_loader(), variables)
    try:
        return set(templar.template(task.args["name"])) <= set(templar.template(variables["base_packages"]))
    except (AnsibleError, KeyError):  # the worker reports the error
        return False
