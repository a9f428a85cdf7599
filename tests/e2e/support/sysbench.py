"""sysbench on a node, as an independent client of a database."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from ..conftest import Stack

FOLDER = "/root/sysbench"  # sysbench reads its certificates from the current directory, with fixed names
CERTIFICATES = "/etc/cluster/certificates"
REPORT_LINE = re.compile(r"^([\d.]+) \[ \d+s \] .*? tps: ([\d.]+)", re.MULTILINE)
# sysbench exits when it loses its connection, so this loop restarts it. Each output line gets a timestamp.
LOOP = """cd {folder}; rm -f over; end=$((SECONDS + {seconds}))
while [ $SECONDS -lt $end ] && [ ! -e over ]; do
  {sysbench} --time=$((end - SECONDS)) run; sleep 0.2
done 2>&1 | while read -r line; do echo "$(date +%s.%N) $line"; done"""


@dataclass(frozen=True)
class Target:
    """A database for sysbench.

    Attributes:
        node: The node that runs sysbench.
        certificate_node: A database node whose certificate sysbench uses as its client certificate. Any other
            certificate from the cluster's CA would work too.
        workload: The name of a sysbench test, and its options.
    """

    stack: Stack
    node: str
    certificate_node: str
    database: str
    address: str
    port: int
    password: str
    workload: str = "oltp_read_write --tables=2 --table-size=1000 --threads=4"

    def command_line(self) -> str:
        """Return the sysbench command line without its last word, such as `run` or `prepare`."""
        return (
            f"sysbench {self.workload} --db-driver=mysql --mysql-host={self.address} --mysql-port={self.port} "
            f"--mysql-user=shop --mysql-password={self.password} --mysql-db=shop --mysql-ssl=on "
            "--report-interval=1"
        )


@dataclass
class Bench:
    """A run of sysbench.

    Attributes:
        tps_by_second: The number of transactions in each second since `start_time`. `wait` fills it in.
        start_time: The Unix time of the first result.
    """

    target: Target
    process: subprocess.Popen[str]
    tps_by_second: dict[int, float]
    start_time: float = 0.0

    def stop(self) -> None:
        """Stop sysbench early."""
        self.target.stack.on(self.target.node, f"touch {FOLDER}/over; pkill -x sysbench || true")

    def wait(self, timeout: float) -> None:
        """Wait until sysbench exits, and read its results."""
        output, _ = self.process.communicate(timeout=timeout)
        samples = [(float(timestamp), float(tps)) for timestamp, tps in REPORT_LINE.findall(output)]
        assert samples, output[-2000:]
        self.start_time = samples[0][0]
        for timestamp, tps in samples:
            self.tps_by_second[int(timestamp - self.start_time)] = tps

    def between(self, begin: float, end: float) -> list[float]:
        """Return the number of transactions in each full second between two Unix times."""
        return [
            tps for second, tps in self.tps_by_second.items() if begin <= self.start_time + second - 1 < end - 1
        ]


def install(target: Target) -> None:
    """Install sysbench, and create its tables."""
    stack, folder = target.stack, f"{CERTIFICATES}/database-{target.database}"
    stack.on(target.node, "command -v sysbench || { apt-get update -q; apt-get install -qy sysbench; }", 180)
    for source, name in (
        (f"{folder}/key.pem", "client-key.pem"),
        (f"{folder}/cert.pem", "client-cert.pem"),
        (f"{CERTIFICATES}/ca.pem", "cacert.pem"),
    ):
        text = stack.on(target.certificate_node, f"cat {source}")
        write_file = f"mkdir -p {FOLDER}; umask 077; cat > {FOLDER}/{name}"
        stack.lab.exec(target.node, ["sh", "-c", write_file], stdin=text)
    stack.on(target.node, f"cd {FOLDER} && {target.command_line()} prepare", 120)


@contextmanager
def running(target: Target, seconds: int) -> Iterator[Bench]:
    """Run transactions for `seconds`, or until the end of the block."""
    command = LOOP.format(folder=FOLDER, seconds=seconds, sysbench=target.command_line())
    lab = target.stack.lab
    argv = lab.engine.argv(
        "exec", f"{lab.name}-{target.node}", "timeout", str(seconds + 60), "bash", "-c", command
    )
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        bench = Bench(target, process, {})
        try:
            yield bench
        finally:
            bench.stop()
            process.kill()
