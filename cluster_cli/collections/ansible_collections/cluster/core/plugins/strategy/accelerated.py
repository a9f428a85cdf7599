"""Mitogen's linear strategy, without the work that Ansible repeats for each node and task."""

from __future__ import annotations

import functools
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.strategy.linear import StrategyModule as Linear
from ansible_collections.cluster.core.plugins.plugin_utils import compile_once, plugin_cache, skipped_tasks
from ansible_collections.cluster.core.plugins.plugin_utils.result_queue import ResultQueue
from ansible_collections.cluster.core.plugins.plugin_utils.worker_batch import WorkerBatch
from ansible_mitogen.strategy import StrategyMixin

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.runs.code_cache import CodeCache
from cluster_cli.security.secrets.store import Secrets

DOCUMENTATION = r"""
name: accelerated
short_description: Run the roles of the cluster with Mitogen, and with less overhead
description:
  - Gives the same results as the C(linear) strategy. It is meant for the cluster's roles, not for other playbooks.
  - Compiles templates and modules only once, and searches for plugins only once.
  - Starts no worker for a task whose condition is false.
  - Skips the package tasks of roles if the C(base) role has just installed their packages.
  - Starts the workers of a task together, after all of them are prepared.
  - Sleeps until a result arrives, instead of polling.
  - Gathers only the facts that the roles use.
  - Uses internals of Ansible and Mitogen, so C(cluster) selects this strategy only with tested versions of both.
author: the cluster maintainers
"""

WORKER_CHECK_SECONDS = 0.25  # time between checks for workers that died without a result


class StrategyModule(StrategyMixin, Linear):  # type: ignore[misc]
    """The `accelerated` strategy. See DOCUMENTATION above."""

    def __init__(self, tqm: Any) -> None:
        super().__init__(tqm)
        self._batch = WorkerBatch()
        self._results = ResultQueue()

    def run(self, iterator: Any, play_context: Any, result: int = 0) -> Any:
        """Run a play."""
        install_caches()
        return super().run(iterator, play_context, result)

    def _queue_task(self, host: Any, task: Any, task_vars: dict[str, Any], play_context: Any) -> None:
        """Start a worker for a task on a node, unless the task is skipped there."""
        preload_secrets(task_vars)
        if task.action == "gather_facts" and not self._inventory_uses_facts:
            task_vars["ansible_facts_modules"] = ["cluster.core.node_facts"]
        if not (message := skipped_tasks.result_if_skipped(host, task, task_vars)):
            self._queue_worker(host, task, task_vars, play_context)
            return
        queued = {"host": host, "task": task, "task_vars": task_vars, "play_context": play_context}
        self._queued_task_cache[host.name, task._uuid] = queued
        self._pending_results += 1
        self._final_q.send_task_result(*message)

    def _queue_worker(self, host: Any, task: Any, task_vars: dict[str, Any], play_context: Any) -> None:
        """Add a worker to the batch. If Ansible might have to wait for a free slot, start the batch first."""
        if task.throttle or not self._batch.is_free(self._workers[self._cur_worker % len(self._workers)]):
            self._batch.start()
        plugin_cache.cache_type_check()
        with self._batch.collecting():
            super()._queue_task(host, task, task_vars, play_context)
        if self.debugger_active or task.debugger:  # the debugger can queue a task after the batch has started
            self._batch.start()

    def _wait_on_pending_results(self, iterator: Any) -> Any:
        """Start the batch, and wait for its results. Ansible calls this when a task is queued for all nodes."""
        self._batch.start()
        results = []
        while self._pending_results > 0 and not self._tqm._terminated:
            self._results.wait(WORKER_CHECK_SECONDS)
            if self._tqm.has_dead_workers():
                raise AnsibleError("a worker process of Ansible died before it finished its task")
            results += self._process_pending_results(iterator)
        return results

    @functools.cached_property
    def _inventory_uses_facts(self) -> bool:
        """Whether an inventory variable refers to `ansible_facts`. If so, all facts must be gathered."""
        owners = (*self._inventory.hosts.values(), *self._inventory.groups.values())
        return any("ansible_facts" in repr(owner.vars) for owner in owners)


@functools.cache
def install_caches() -> None:
    """Install the caches. This runs only once, before Mitogen forks its multiplexer."""
    compile_once.tune_nodes()
    plugin_cache.fill()
    with suppress(OSError):  # the home directory may be read-only
        cache = CodeCache(str(cache_dir() / "code"))
        compile_once.cache_templates(cache)
        compile_once.cache_import_scans(cache)


def preload_secrets(task_vars: dict[str, Any]) -> None:
    """Decrypt and parse the secrets in the main process, so that workers inherit the result."""
    if path := task_vars.get("cluster_secrets"):
        with suppress(ClusterError):  # the task that needs a secret reports the error
            Secrets.open(Path(path), task_vars["cluster_name"]).preload()
