"""Divide the stages of a run among Ansible processes.

Starting Ansible takes seconds, so consecutive built-in stages normally share one process. Each user playbook has
its own process, so that its variables, plugins and settings do not affect the built-in roles.
"""

import os
from collections.abc import Iterator, Sequence
from itertools import groupby

from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import Stage
from cluster_cli.topology.model import Topology

Process = list[Stage]  # the stages that one Ansible process applies, in order
Batch = list[Process]  # the processes that run at the same time


def has_core_per_node(topology: Topology) -> bool:
    """Return whether each node has a processor core of its own. Parallel stages do not help on shared cores."""
    return not topology.traits.on_this_machine or len(os.sched_getaffinity(0)) >= len(topology.nodes)


def schedule(stages: Sequence[Stage], inventory: Inventory, *, parallel: bool) -> Iterator[Batch]:
    """Yield the batches of a run, in order.

    Args:
        parallel: Whether consecutive independent stages run at the same time if they have no node in common.
    """
    for is_user_playbook, group in groupby(stages, key=lambda stage: stage.file is not None):
        if is_user_playbook:
            yield from ([[stage]] for stage in group)
        elif parallel:
            yield from parallel_batches(list(group), inventory)
        else:
            yield [list(group)]


def parallel_batches(stages: Sequence[Stage], inventory: Inventory) -> Iterator[Batch]:
    """Yield the batches of built-in stages. Consecutive stages that cannot run in parallel share one process."""
    batches = [
        split_by_nodes(list(group), inventory) if independent else [list(group)]
        for independent, group in groupby(stages, key=lambda stage: stage.independent)
    ]
    for is_parallel, neighbours in groupby(batches, key=lambda batch: len(batch) > 1):
        if is_parallel:
            yield from neighbours
        else:
            yield [[stage for [process] in neighbours for stage in process]]


def split_by_nodes(stages: Sequence[Stage], inventory: Inventory) -> Batch:
    """Divide the stages among as many processes as possible, so that no two processes change the same node.

    A stage also shares its process with the stages that it needs.
    """
    nodes = {stage: {host.name for role in stage.roles for host in inventory.group(role)} for stage in stages}
    batch: Batch = []
    for stage in stages:
        related = {other for other in stages if nodes[stage] & nodes[other] or other.name in stage.needs}
        overlapping = [process for process in batch if related.intersection(process)]
        earlier = sorted((other for process in overlapping for other in process), key=stages.index)
        batch = [*(process for process in batch if process not in overlapping), [*earlier, stage]]
    return batch
