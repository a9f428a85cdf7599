"""Run sysbench's OLTP transactions on a database, in a separate schema."""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.bench.generator import run_generator
from cluster_cli.operations.bench.load import Load

TEST = "oltp_read_write"
ROWS = 10_000
CONFIG = "sysbench.cfg"  # contains the password, which must not appear on a command line
PREPARE_SECONDS = 30
PERCENTILES = (50.0, 75.0, 90.0, 95.0, 99.0, 99.9)
HISTOGRAM_BIN = re.compile(r"^ *(\d+\.\d+) \|\**[ *]* (\d+)$", re.MULTILINE)
VALUE_PATTERNS = {
    "transactions": r"transactions: +(\d+)",
    "ignored": r"ignored errors: +(\d+)",
    "reconnects": r"reconnects: +(\d+)",
    "seconds": r"total time: +([\d.]+)s",
    "longest": r"max: +([\d.]+)",
}


def config_text(address: str, port: int, user: str, password: str, schema: str) -> str:
    """Return the text of sysbench's configuration file."""
    options = {
        "db-driver": "mysql",
        "mysql-host": address,
        "mysql-port": port,
        "mysql-user": user,
        "mysql-password": password,
        "mysql-db": schema,
        "mysql-ssl": "on",
        "tables": 1,
        "table-size": ROWS,
        "rand-type": "uniform",  # so that transactions seldom wait for the same row
        "histogram": "on",
    }
    return "".join(f"{name}={value}\n" for name, value in options.items())


def prepare(files: Mapping[str, str], host: Host | None) -> None:
    """Create and fill sysbench's table."""
    run_generator(["sysbench", f"--config-file={CONFIG}", TEST, "prepare"], files, host, seconds=PREPARE_SECONDS)


def run_load(files: Mapping[str, str], host: Host | None, *, connections: int, seconds: int) -> Load:
    """Run transactions for `seconds`. Each connection starts a transaction as soon as its previous one ends."""
    options = [f"--config-file={CONFIG}", f"--threads={connections}", f"--time={seconds}"]
    return parse_output(run_generator(["sysbench", *options, TEST, "run"], files, host, seconds=seconds))


def parse_output(output: str) -> Load:
    """Parse the output of sysbench."""
    matches = {name: re.search(pattern, output) for name, pattern in VALUE_PATTERNS.items()}
    if missing := [name for name, match in matches.items() if not match]:
        raise ClusterError(
            "the output of sysbench has an unexpected format", why=f"the value `{missing[0]}` is missing"
        )
    counts = {name: float(match[1]) for name, match in matches.items() if match}
    errors = {"rolled back because of another transaction": int(counts["ignored"])}
    return Load(
        int(counts["transactions"] + counts["ignored"]),
        round(counts["seconds"], 3),
        {**dict(percentiles(output, counts["longest"])), "100": counts["longest"]},
        {reason: count for reason, count in errors.items() if count},
    )


def percentiles(output: str, longest: float) -> Iterator[tuple[str, float]]:
    """Yield the latency at each percentile, from sysbench's histogram.

    `longest` is the maximum measured latency. The latency that labels a histogram bucket can be higher than that
    maximum, so the results are capped at `longest`.
    """
    bins: Sequence[tuple[float, int]] = [
        (float(value), int(count)) for value, count in HISTOGRAM_BIN.findall(output)
    ]
    sums = list(accumulate(count for _, count in bins))
    for percentile in PERCENTILES if sums else ():
        first = next(i for i, total in enumerate(sums) if total >= sums[-1] * percentile / 100)
        yield f"{percentile:g}", min(bins[first][0], longest)
