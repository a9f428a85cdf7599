"""Describe this node and the cluster, for `cluster status` and for Prometheus."""

import re
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial

from cluster_node.base.commands import command_output
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.slurm import gpus
from cluster_node.slurm.tools import (
    HARDWARE,
    METRIC,
    METRICS_FILE,
    OPERATOR_REASON,
    REBOOT_REASON,
    WORKING,
    Row,
    call,
    known_nodes,
    state_word,
)

SECONDS = 8.0  # `cluster status` waits for ten


def answering_controllers(settings: Row) -> list[str]:
    """Return the controllers that answer, in their order."""
    states = re.findall(r"(?m) is (UP|DOWN)$", command_output("scontrol", "ping", seconds=SECONDS))
    return [node for node, state in zip(settings["controllers"], states, strict=False) if state == "UP"]


def gpu_jobs(text: str) -> Iterator[tuple[str, int, int]]:
    """Yield (nodes, index of a GPU, job) from the output of `scontrol --details --oneliner show jobs`."""
    for line in (line for line in text.splitlines() if re.search(r" JobState=(RUNNING|SUSPENDED) ", line)):
        job = int(re.findall(r"JobId=(\d+)", line)[0])
        for nodes, ranges in re.findall(r" Nodes=(\S+) CPU_IDs=\S+ Mem=\S+ GRES=gpu\S*?\(IDX:([\d,-]+)\)", line):
            for ends in (part.split("-") for part in ranges.split(",")):
                yield from ((nodes, index, job) for index in range(int(ends[0]), int(ends[-1]) + 1))


def compute_nodes() -> Row:
    """Return the compute nodes as the controller knows them."""
    known = known_nodes(seconds=SECONDS)
    rows = {
        name: {
            "state": state_word(node["state"]),
            "reason": node["reason"],
            "cpus": node["cpus"],
            "used_cpus": node["alloc_cpus"],
            "memory_mib": node["real_memory"],
            "gpu_jobs": {},
        }
        for name, node in known.items()
    }
    if any(re.search(r"gpu:[1-9]", node["gres_used"]) for node in known.values()):
        text = command_output("scontrol", "--details", "--oneliner", "show", "jobs", seconds=SECONDS / 2)
        for nodes, index, job in gpu_jobs(text):
            for name in call("scontrol", "show", "hostnames", nodes).split() if "[" in nodes else nodes.split(","):
                rows[name]["gpu_jobs"][index] = job
    return {"nodes": rows}


def queue() -> Row:
    """Return how many jobs run and wait."""
    states = call("squeue", "--all", "--array", "--noheader", "--format=%T", seconds=SECONDS).split()
    return {"jobs": {"running": states.count("RUNNING"), "pending": states.count("PENDING")}}


def accounting() -> Row:
    """Return whether a slurmdbd answers from its database."""
    return {"accounting": bool(call("sacctmgr", "--noheader", "list", "clusters", seconds=SECONDS).strip())}


def controllers(settings: Row) -> Row:
    """Return whether this controller answers, and which is in control: always the first that answers."""
    names = answering_controllers(settings)
    return {"controller": settings["node"] in names, "active": next(iter(names), None)}


def describe(settings: Row) -> Row:
    """Return this node's GPUs. On a controller, add the state of the cluster. What does not answer is left out."""
    questions: list[Callable[[], Row]] = []
    if settings["node"] in settings["controllers"]:
        questions += [partial(controllers, settings), compute_nodes, queue, accounting]
    if HARDWARE.exists():
        questions.append(lambda: {"gpus": gpus.describe(read_json(HARDWARE)["gpus"], SECONDS)})
    row: Row = {}
    with ThreadPoolExecutor(len(questions) + 1) as pool:
        for answer in [pool.submit(question) for question in questions]:
            with suppress(RefusedError):
                row |= answer.result()
    return row


def samples(node: str, row: Row) -> Iterator[Sample]:
    """Yield the metrics of this node."""
    if "controller" in row:
        yield "controller_up", {}, row["controller"]
        yield "controller_active", {}, "nodes" in row and row["active"] == node
        yield "accepts_jobs", {}, "nodes" in row
        yield "accounting_up", {}, row.get("accounting", False)
    yield from (("jobs", {"state": state}, number) for state, number in row.get("jobs", {}).items())
    for name, state in row.get("nodes", {}).items():
        works, is_planned = state["state"] in WORKING, state["reason"] in (OPERATOR_REASON, REBOOT_REASON)
        yield "node_takes_jobs", {"node": name}, works
        yield "node_faulty", {"node": name}, not works and not is_planned
    for gpu in row.get("gpus", ()):
        yield "gpu_well", {"gpu": gpu["index"]}, not gpu["fault"]
        if gpu["used_mib"] is not None:
            yield "gpu_used_bytes", {"gpu": gpu["index"]}, gpu["used_mib"] << 20


def write_metrics(settings: Row) -> None:
    """Write the file for the node exporter."""
    write_samples(METRICS_FILE, METRIC, samples(settings["node"], describe(settings)))
