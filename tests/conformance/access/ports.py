"""Find the ports on which the nodes listen, and knock at each, from outside and as an account of each node."""

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from ipaddress import ip_address
from pathlib import Path
from typing import Any

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.addresses import cluster_subnet
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import operator_sources
from tests.conformance.lab import Lab
from tests.e2e.support.scan import outside_scanner

PROGRAM = Path(__file__).with_name("knock.py").read_text()
AS_NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "env", "-C", "/")
# The ports that an account of a node may use without a credential, by their description.
DECLARED = {
    r"web \S+( over TLS)?|backend kubernetes-https?": "the same content as a public frontend",
    r"NTP|time.*": "the time",
    r"health checks of .*|the health pages of .*": "state",
    r"the agent that reports the load|the web server's counters": "state",
    r"Kerberos": "it is what checks credentials",
    r"NFS|frontend nfs of .*": "without `kerberos`, NFS trusts the networks that the topology names",
    r"Slurm's controller|Slurm's accounting|slurmd": "munge tells Slurm who the account is",
}
# Pages that show data, for servers whose first page is for everybody, with the text that refuses.
PAGES = {
    r".*S3 gateway|frontend ceph-s3 .*": (["/pictures"], ""),
    r"Zabbix's front end|frontend zabbix .*": (["/zabbix.php?action=host.list"], "You are not logged in"),
    r"Slurm's REST API|frontend slurm-rest .*": (["/slurm/v0.0.42/jobs"], ""),
    r"the API of Kubernetes|frontend kubernetes-api .*|kubelet": (["/api/v1/secrets", "/pods", "/metrics"], ""),
}
Target = dict[str, Any]


def public_names(topology: Topology) -> set[str]:
    """Return the descriptions of the ports that are for everybody."""
    frontends = (
        f"frontend {key} of {name}"
        for name, balancer in topology.load_balancers.items()
        for key, frontend in balancer.frontends.items()
        if not isinstance(frontend, ServiceFrontend) or frontend.is_public
    )
    return {*frontends, *(f"group {name}" for name in (topology.pacemaker.groups if topology.pacemaker else ()))}


def sockets(lab: Lab, node: str) -> Iterator[Target]:
    """Yield each address and port on which anything listens on a node, whether it is declared or not."""
    topology = lab.stack.workspace.topology
    listeners = cluster_of(topology).listeners_by_node()[node]
    addresses = re.findall(r"inet ([\d.]+)/", lab.stack.on(node, "ip -4 -oneline address"))
    for row in map(str.split, lab.stack.on(node, "ss -Hlntup").splitlines()):
        host, _, port = row[4].rpartition(":")
        host = host.partition("%")[0].strip("[]").removeprefix("::ffff:")
        process = "".join(re.findall(r'\(\("([^"]+)', row[-1]))
        known = [it for it in listeners if int(port) in it.ports and it.protocol == row[0]]
        for address in addresses if host in ("*", "0.0.0.0", "::") else [host]:
            exact = [it for it in known if str(it.address or address) == address]
            name = next((it.description for it in (*exact, *known)), "undeclared")
            paths, refusal = next((it for pattern, it in PAGES.items() if re.fullmatch(pattern, name)), ([], ""))
            is_public = name in public_names(topology) or (name.startswith("web ") and not topology.load_balancers)
            yield {
                **{"node": node, "address": address, "port": int(port), "protocol": row[0], "process": process},
                **{"name": name, "paths": paths, "refusal": refusal, "is_public": is_public},
                "is_declared": is_public or any(re.fullmatch(pattern, name) for pattern in DECLARED),
            }


def knock(lab: Lab, source: str, targets: list[Target]) -> list[tuple[Target, str]]:
    """Return the verdict on each target, as an account without any rights on a machine finds it."""
    argv = [*AS_NOBODY, "python3", "-c", PROGRAM, json.dumps(targets)]
    result = lab.stack.lab.exec(source, argv, timeout=900)
    assert result.returncode == 0, result.stderr
    return list(zip(targets, json.loads(result.stdout), strict=True))


def ways_in(lab: Lab, only_port: int = 0) -> list[str]:
    """Return each port that lets somebody in without a credential. A stranger may reach only public ports."""
    topology = lab.stack.workspace.topology
    found = [it for node in topology.nodes for it in sockets(lab, node) if only_port in (0, it["port"])]
    subnet = cluster_subnet(topology)
    assert found
    assert subnet
    # Other addresses may be in no network of the source, so its packets would leave the lab.
    shared = [it for it in found if ":" not in it["address"] and ip_address(it["address"]) in subnet]
    tried = {node: [it for it in found if it["node"] == node or it in shared] for node in topology.nodes}
    with outside_scanner(lab.machines or lab.stack, subnet[-5]) as stranger, ThreadPoolExecutor() as pool:
        tried[stranger.node] = shared
        results = dict(zip(tried, pool.map(lambda source: knock(lab, source, tried[source]), tried), strict=True))
    verdicts = [verdict for rows in results.values() for _, verdict in rows]
    print({verdict: verdicts.count(verdict) for verdict in {*verdicts}})
    assert only_port or "demands" in verdicts  # every node has SSH
    # The default for operators on machines is the whole subnet, and the example of NFS names it.
    is_operator = any(stranger.address in network for network in operator_sources(topology))

    def is_wrong(source: str, target: Target, verdict: str) -> bool:
        if source == stranger.node and not is_operator and not target["name"].startswith("frontend nfs"):
            return verdict != "closed" and not target["is_public"]
        return verdict.startswith("open") and not target["is_declared"]

    return [
        f"{source} -> {it['node']} {it['address']}:{it['port']}/{it['protocol']} "
        f"({it['name']}, {it['process']}): {verdict}"
        for source, rows in results.items()
        for it, verdict in rows
        if is_wrong(source, it, verdict)
    ]
