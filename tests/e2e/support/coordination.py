"""A coordination service (etcd or ZooKeeper) of a lab, with writers that test whether the service loses writes."""

import itertools
import json
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from cluster_cli.security.secrets.store import Secrets
from cluster_node.drill.verdict import Record, Row, Verdict, verdict

from ..conftest import Stack
from .command import wait_for

CLIENTS = {"etcd": ("coordination_client.py",), "zookeeper": ("zookeeper_client.py", "coordination_client.py")}
START_SECONDS, SETTLE_SECONDS, MAX_SECONDS = 60, 240, 1200
PAUSE = 0.1  # seconds between two writes of a writer
PREFIXES = itertools.count(int(time.time()))  # each fault test writes its keys under a new prefix


@dataclass(frozen=True)
class Service:
    """A coordination service. `client` is the node on which the writers run."""

    stack: Stack
    name: str
    client: str
    account: str = "shop"

    @property
    def engine(self) -> str:
        """Return the software of the service: etcd or zookeeper."""
        return str(self.stack.workspace.topology.coordination[self.name].engine)

    @property
    def nodes(self) -> list[str]:
        """Return the nodes of the service."""
        return list(self.stack.workspace.topology.coordination[self.name].nodes)

    def leader(self) -> str:
        """Return the leader node, or "" if there is no leader."""
        return str(self.stack.status()["coordination"][self.name]["leader"] or "")

    def run(
        self, verb: str, nodes: list[str], prefix: str, seconds: int = 0, pause: float = PAUSE
    ) -> list[list[str]]:
        """Run the client on its node, and return the fields of each output line."""
        workspace = self.stack.workspace
        settings = {
            "engine": self.engine,
            "addresses": [workspace.inventory.host(node).address for node in nodes],
            "certificate": f"/etc/cluster/certificates/coordination-{self.name}",
            "account": self.account,
            "prefix": prefix,
            "seconds": seconds,
            "pause": pause,
            "stop": stop_file(prefix),
        }
        secrets = Secrets.open(workspace.paths.secrets, workspace.paths.name)
        password = secrets.get(f"coordination_{self.name}.{self.account}")
        client = "".join((Path(__file__).parent / name).read_text() for name in CLIENTS[self.engine])
        argv = ["python3", "-c", client, verb, json.dumps(settings)]
        result = self.stack.lab.exec(self.client, argv, stdin=password, timeout=seconds + 60)
        assert result.returncode == 0, result.stderr[-2000:]
        return [line.split() for line in result.stdout.splitlines() if line]


def write_during_fault(
    services: Sequence[Service], fault: Callable[[], object], pause: float = PAUSE
) -> list[Verdict]:
    """Cause a fault, keep writing until the cluster has recovered, and return each service's verdict.

    A verdict is the result of comparing the acknowledged writes with the keys on each member.
    """
    prefix, stack = f"/shop/{next(PREFIXES)}/", services[0].stack
    with ThreadPoolExecutor(len(services)) as pool:
        futures = [
            pool.submit(service.run, "write", service.nodes, prefix, MAX_SECONDS, pause) for service in services
        ]
        try:
            for service in services:
                first_writes = partial(service.run, "read", service.nodes[:1], prefix)
                wait_for("the first writes to be readable", first_writes, START_SECONDS, every=0.5)
            fault()
            stack.settle(SETTLE_SECONDS)
        finally:
            stack.on(services[0].client, f"touch {stop_file(prefix)}")
    return [
        compute_verdict(service, prefix, future.result())
        for service, future in zip(services, futures, strict=True)
    ]


def compute_verdict(service: Service, prefix: str, lines: list[list[str]]) -> Verdict:
    """Compare the output of the writers with the keys on each member, and return the verdict."""
    records = [Record(kind, int(number), float(at)) for kind, number, at in lines]
    rows = {node: [Row(*map(int, row)) for row in service.run("read", [node], prefix)] for node in service.nodes}
    return verdict(records, rows)


def stop_file(prefix: str) -> str:
    """Return the path of the file whose existence stops the writers for `prefix`."""
    return f"/run/stop{prefix.replace('/', '-')}"
