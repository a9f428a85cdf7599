"""A run names every server in use that is of a kind that it sets up or disables, wherever the server listens."""

import hashlib
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.service import Role
from cluster_cli.operations.existing import servers
from cluster_cli.operations.existing.consent import Consent, ServicesInUseError, require_consent
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.render.load import parse
from cluster_cli.services import SERVICES
from cluster_node.sent.existing import servers as probe

TOPOLOGY = parse("""
name: office
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  n[1:3]: {address: 10.0.0.11}
  z[1:3]: {address: 10.0.0.21}
  vault: {address: 10.0.0.31}
  lb: {address: 10.0.0.41}
  lb2: {address: 10.0.0.42}
system:
  repositories: {grafana: {uri: "file:/srv/packages", suite: ./, signed_by: /etc/hostname}}
caches:
  sessions: {nodes: [n1, n2, n3], backup: true}
  pages: {engine: memcached, nodes: [z1]}
coordination:
  locks: {engine: etcd, nodes: [n1, n2, n3]}
  flags: {engine: zookeeper, nodes: [z1, z2, z3]}
shares:
  files: {nodes: [z1, z2, z3], nfs: {through: edge, networks: [10.0.0.0/24]}}
backup: {nodes: [vault]}
monitoring: {nodes: [lb], receivers: none, grafana: {nodes: [lb], repository: grafana}}
load_balancers:
  edge:
    nodes: [lb, lb2]
    virtual_ips: [{address: 10.0.0.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [n1], port: 8000}}
""")
STAGES = [service.name for service in SERVICES]
ZOOKEEPER = "org.apache.zookeeper.server.quorum.QuorumPeerMain"


def server(
    unit: str, program: str = "", port: int = 0, address: str = "127.0.0.1", **fields: Any
) -> dict[str, Any]:
    """Return an entry of the output of sent/existing/servers.py."""
    sockets = [["tcp", address, port]] if port else []
    defaults = {"package": "", "running": True, "untouched": False, "paths": []}
    return {"unit": unit, "program": program, "sockets": sockets, **defaults, **fields}


def found(
    node: str, *entries: dict[str, Any], managed: tuple[str, ...] = (), accepted: tuple[str, ...] = ()
) -> list[ReplacedService]:
    """Return what a run reports for a node with these servers."""
    report, known = {"servers": entries, "managed": managed}, {"configs": {}, "accepted": accepted}
    return list(servers.servers_in_use(TOPOLOGY, node, report, known, STAGES))


@pytest.mark.parametrize(
    ("node", "entry", "text"),
    [
        ("n1", server("redis-server", "redis-server", 6379), "(127.0.0.1:6379) will be stopped"),
        ("n1", server("redis-server", "redis-server", 6379, ""), "redis-cli --rdb"),
        ("n1", server("redis-server", "redis-server", paths=["/run/redis.sock"]), "(/run/redis.sock)"),
        ("n1", server("redis-server", running=False), "(starts at boot)"),
        ("n1", server("valkey-server", "valkey-server", 6379), "will be stopped"),
        ("n1", server("redis-sentinel", "redis-sentinel", 26379), "will be stopped"),
        ("n1", server("redis-server@jobs", package="redis-server", running=False), "next to it"),
        ("n1", server("", "redis-server", 6380), "next to it"),
        ("n1", server("prometheus-node-exporter", "prometheus-node", 9100, ""), "will restart"),
        ("z1", server("memcached", "memcached", 11211), "cannot be moved"),
        ("z1", server("zk", ZOOKEEPER, 2181), "znodes"),
        ("z1", server("glusterd", "glusterd", 24007, ""), "will restart"),
        ("z1", server("nfs-ganesha", "ganesha.nfsd", 2049, ""), "will be stopped"),
        ("lb", server("prometheus", "prometheus", 9090), "/var/lib/prometheus"),
        ("lb", server("grafana-server", "grafana", 3000), "/var/lib/grafana"),
        ("lb", server("app", "node", 80), "will be stopped, because"),
    ],
)
def test_a_server_in_use_needs_consent(node: str, entry: dict[str, Any], text: str) -> None:
    (item,) = found(node, entry)
    assert text in str(item)
    with pytest.raises(ServicesInUseError):
        require_consent(Consent(), [item])
    require_consent(Consent(everything=True), [item])
    assert not found(node, entry, accepted=(item.key,))


@pytest.mark.parametrize(
    ("node", "entry"),
    [
        ("n1", server("etcd", "etcd", 2379)),
        ("n1", server("my-redis", "redis-server", 6379, "")),
        ("n1", server("docker", "docker-proxy", 6379, "10.0.0.11")),
        ("n1", server("node_exporter", "node_exporter", 9100, "")),
        ("z1", server("", "", 2049, "")),
        ("z1", server("nfs-server", running=False)),
        ("vault", server("redis-server", "redis-server", 6379)),
        ("lb", server("", "systemd", 9090, "")),
    ],
)
def test_a_server_that_would_fail_the_run_is_refused_even_with_consent(node: str, entry: dict[str, Any]) -> None:
    with pytest.raises(ClusterError, match="nothing was changed") as refusal:
        require_consent(Consent(everything=True), found(node, entry))
    assert refusal.value.code == Exit.SERVICES_IN_USE
    assert not isinstance(refusal.value, ServicesInUseError), "this error would lead to a question"


@pytest.mark.parametrize(
    ("node", "entry"),
    [
        ("lb", server("redis-server", "redis-server", 6379)),
        ("lb", server("haproxy", "haproxy", paths=["/run/haproxy/admin.sock"])),
        ("n1", server("postgresql@15-main", "postgres", 5432)),
        ("n1", server("app", "python3", 6379)),
        ("n1", server("ssh", "sshd", 22, "")),
        ("n1", server("", "systemd", 22, "")),
        ("n1", server("chrony", package="chrony")),
        ("n1", server("nftables", package="nftables")),
        ("n1", server("unattended-upgrades", package="unattended-upgrades")),
        ("n1", server("redis-server", "redis-server", 6379, untouched=True)),
        ("n1", server("cluster-cache", "redis-server", 6379, "10.0.0.11")),
        ("z1", server("kafka", "kafka.Kafka", 9092)),
    ],
)
def test_other_servers_are_not_named(node: str, entry: dict[str, Any]) -> None:
    assert not found(node, entry)


def test_a_node_that_is_set_up_gets_no_question() -> None:
    """A Redis that an earlier version disabled without stopping it is only mentioned."""
    running = [server("etcd", "etcd", 2379, "10.0.0.11"), server("", "redis-server", 6380)]
    old = server("redis-server", "redis-server", 6379)
    (notice,) = found("n1", *running, old, managed=("etcd", "cluster-cache", "redis-server"))
    assert "will not start again" in notice.consequence
    require_consent(Consent(), [notice])


def test_a_disabled_server_is_stopped_when_its_drop_in_is_written() -> None:
    (item,) = found("n1", server("redis-server", "redis-server", 6379))
    assert item.stop_for_port == (
        "redis-server.service",
        "/etc/systemd/system/redis-server.service.d/50-cluster.conf",
    )


def test_a_new_role_needs_only_its_declarations(monkeypatch: pytest.MonkeyPatch) -> None:
    role = Role("queue", {}, ("queue-server",), ("cluster-queue",))
    monkeypatch.setattr(servers, "roles_on", lambda *_: [("caches", role)])
    assert found("n1", server("queued", "beam.smp", 5672, package="queue-server"))
    monkeypatch.setattr(
        servers, "roles_on", lambda *_: [("caches", replace(role, packages=(), units=("queued",)))]
    )
    assert found("n1", server("queued", "beam.smp", 5672))


def test_the_probe_reports_loopback_sockets_and_ownership(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    digest = hashlib.md5(b"default", usedforsecurity=False).hexdigest()
    files = {
        "proc/7/cgroup": "0::/system.slice/redis-server.service\n",
        "proc/8/cmdline": f"java\0-Dpassword=secret\0-cp\0zookeeper.jar\0{ZOOKEEPER}\0zoo.cfg\0",
        "etc/redis.conf": "default",
        "var/lib/dpkg/status": f"Package: redis-server\nConffiles:\n /etc/redis.conf {digest}\n\n",
        "var/lib/dpkg/info/redis-server.list": "/lib/systemd/system/redis-server.service\n",
        "var/lib/cluster/ledger.json": json.dumps(
            {"packages": ["redis-server"], "created": ["/etc/systemd/system/etcd.service.d/50-cluster.conf"]}
        ),
        "etc/systemd/system/multi-user.target.wants/memcached.service": "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    sockets = [
        'tcp LISTEN 0 511 127.0.0.1:6379 0.0.0.0:* users:(("redis-server",pid=7,fd=6))',
        'u_str LISTEN 0 511 /run/redis.sock 4711 * 0 users:(("redis-server",pid=7,fd=8),("systemd",pid=1,fd=3))',
        'tcp LISTEN 0 50 [::ffff:127.0.0.1]:2181 *:* users:(("java",pid=8,fd=6))',
    ]
    monkeypatch.setattr(probe, "ROOT", tmp_path)
    monkeypatch.setattr(probe.packages.dpkg, "ROOT", tmp_path)
    monkeypatch.setattr(probe, "output_lines", lambda program, *_: sockets if program == "ss" else [])
    redis = server("redis-server", "redis-server", 6379, paths=["/run/redis.sock"], package="redis-server")
    others = [server("", ZOOKEEPER, 2181), server("memcached", running=False)]
    assert probe.report([]) == {"managed": ["etcd"], "servers": [*others, {**redis, "untouched": True}]}
    (tmp_path / "etc/redis.conf").write_text("changed")
    assert probe.report([])["servers"] == [*others, redis]
