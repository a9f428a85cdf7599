"""Run HPL on this node, and NetPIPE between this node and another, as jobs."""

import math
import re
import tempfile
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.slurm.tools import Row, call, known_nodes

JOB_MINUTES, BLOCK, LARGE_BYTES = 60, 192, 1 << 20
SIZE_FACTOR = 1400  # by default, each core gets 15 MB of the matrix


def srun(settings: Row, *args: str) -> str:
    """Run a job on idle nodes, and return its output and errors."""
    options = (
        f"--partition={','.join(settings['partitions'])}",
        "--job-name=cluster-bench",
        f"--time={JOB_MINUTES}",
    )
    whole_nodes = ("--exclusive", "--mem=0", "--immediate=30")
    return call("srun", *options, *whole_nodes, *args, seconds=60 * JOB_MINUTES + 120)


def hpl_input(size: int, ranks: int) -> str:
    """Return hpccinf.txt for one run, with a grid of ranks that is as square as possible.

    The format is that of HPL.dat (see the file TUNING of HPL), followed by five lines for PTRANS.
    """
    rows = max(number for number in range(1, math.isqrt(ranks) + 1) if ranks % number == 0)
    problem = ["HPL", "cluster bench", "HPL.out", 8, 1, size, 1, BLOCK, 0, 1, rows, ranks // rows, 16.0]
    algorithm = [1, 2, 1, 4, 1, 2, 1, 1, 1, 1, 1, 1, 2, 64, 0, 0, 1, 8]
    return "".join(f"{value}\n" for value in (*problem, *algorithm, "#", 0, size, 0, BLOCK))


def hpl_result(folder: Path) -> Row:
    """Return the figures that hpcc has written."""
    values = dict(re.findall(r"(?m)^(\w+)=(\S+)$", (folder / "hpccoutf.txt").read_text(errors="replace")))
    if values.get("Success") != "1":
        raise RefusedError("HPL or another test of hpcc has computed a wrong result")
    return {
        "gflops": 1000 * float(values["HPL_Tflops"]),
        "memory_gb_per_second": float(values["SingleSTREAM_Triad"]),
    }


def hpl(settings: Row, size: str) -> Row:
    """Run HPL with a rank on each core. `size` is the order of the matrix, or 0 for the default."""
    name = settings["node"]
    node = known_nodes(name)[name]
    cores = node["sockets"] * node["cores"]
    order = int(size) or int(SIZE_FACTOR * math.sqrt(cores))
    with tempfile.TemporaryDirectory(prefix="cluster-bench-") as folder:
        Path(folder, "hpccinf.txt").write_text(hpl_input(order, cores))
        tasks = (f"--ntasks={cores}", f"--cpus-per-task={node['threads']}")
        srun(settings, f"--nodelist={name}", "--nodes=1", *tasks, f"--chdir={folder}", "hpcc")
        return {"cores": cores, "size": order, **hpl_result(Path(folder))}


def one_way_microseconds(settings: Row, other: str, size: int) -> float:
    """Return how long a message of this size takes."""
    job = (f"--nodelist={settings['node']},{other}", "--nodes=2", "--ntasks=2", "--chdir=/")
    text = srun(settings, *job, "sh", "-c", f"exec NPopenmpi -l {size} -u {size} -p 0 -o /dev/null 2>&1")
    if not (found := re.search(r"Mbps in +([\d.]+) usec", text)):
        raise RefusedError(f"NetPIPE has printed no result: {text.strip()[-200:]}")
    return float(found[1])


def link(settings: Row, other: str) -> Row:
    """Measure the latency and the bandwidth of MPI between this node and another."""
    small, large = (one_way_microseconds(settings, other, size) for size in (1, LARGE_BYTES))
    return {"latency_us": small, "mb_per_second": LARGE_BYTES / large}
