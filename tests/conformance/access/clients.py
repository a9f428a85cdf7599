"""Send a marker through a service, as its clients do. Each function fails unless the marker has arrived."""

import subprocess
from collections.abc import Callable
from shlex import quote

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.names import client_names
from tests.conformance.data import CERTIFICATES, DATA
from tests.conformance.lab import Lab
from tests.conformance.subject import Subject
from tests.e2e.support.command import cluster, wait_for

HDFS = "/usr/local/bin/hdfs dfs"
MEMCACHED = """
import sys
from dataclasses import replace
sys.path.insert(0, "/usr/local/lib/cluster/memcached")
from cluster_node.memcached.client import session
from cluster_node.memcached.settings import read_settings
with session(replace(read_settings(), address=sys.argv[1])) as client:
    for word in sys.stdin:
        client.set("key", word.strip(), 600)
        print(client.get("key"), flush=True)
"""


def secret(lab: Lab, name: str) -> str:
    done = cluster("secrets", "show", name, "-C", lab.stack.folder)
    assert done.code == 0, done
    return done.out.strip()


def curl(lab: Lab, url: str, *options: str) -> str:
    """Send a request from this machine, which is an operator's. Return the content, and then the status."""
    authority = lab.stack.folder / "root.pem"
    if not authority.exists():
        authority.write_text(cluster("certs", "authority", "-C", lab.stack.folder).out)
    argv = [
        "curl",
        "-sS",
        "--noproxy",
        "*",
        "-m",
        "60",
        "--cacert",
        authority,
        "-w",
        " %{http_code}",
        *options,
        url,
    ]
    return subprocess.run(argv, capture_output=True, text=True, check=True).stdout


def frontend(lab: Lab, name: str) -> str:
    """Return the URL of a frontend with TLS."""
    topology = lab.example.topology
    [balancer] = (it for it in topology.load_balancers.values() if name in it.frontends)
    return f"https://{client_names(topology, balancer)[1][0]}:{balancer.frontends[name].bind}"


def s3(lab: Lab, login: str, path: str, *options: str) -> str:
    signed = ("--aws-sigv4", "aws:amz:default:s3", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-u", login)
    return curl(lab, frontend(lab, "ceph-s3") + path, *signed, *options)


def s3_login(lab: Lab, account: str) -> str:
    return ":".join(secret(lab, f"ceph_s3_{kind}_key.{account}") for kind in ("access", "secret"))


def stored(lab: Lab, subject: Subject, marker: str) -> None:
    for group in subject.replicated:
        lab.write(lab.data(subject, group), marker)


def web(lab: Lab, _: Subject, marker: str) -> None:
    for balancer in lab.example.topology.load_balancers.values():
        for name, it in balancer.frontends.items():
            for _ in range(6) if it.tls and not isinstance(it, ServiceFrontend) else ():
                assert curl(lab, f"{frontend(lab, name)}/?{marker}").endswith(" 200")


def statistics(lab: Lab, _: Subject, marker: str) -> None:
    topology, login = lab.example.topology, f"stats:{secret(lab, 'stats_password')}"
    for balancer in topology.load_balancers.values():
        address, page = (
            address_texts(topology, "management")[balancer.nodes[0]],
            {"nginx": "status"}.get(balancer.engine, ""),
        )
        sent_to = curl(lab, f"http://{address}:{balancer.stats.port}/{page}", "-o/dev/null", "-w%{redirect_url}")
        assert curl(lab, f"{sent_to}?{marker}", "-u", login).endswith(" 200")


def ssh(lab: Lab, _: Subject, marker: str) -> None:
    first, other = list(lab.example.topology.nodes)[:2]
    assert marker in lab.stack.on(first, f"runuser -u admin -- ssh {other} echo {marker}")


def caches(lab: Lab, subject: Subject, marker: str) -> None:
    stored(lab, subject, marker)
    for cache in (it for it in subject.topology.caches.values() if it.engine == "memcached"):
        server = address_texts(subject.topology, "cluster")[cache.nodes[1]]
        assert marker in lab.stack.on(cache.nodes[0], f"echo {marker} | python3 -c {quote(MEMCACHED)} {server}")


def record(lab: Lab, writer: str, receiver: str, marker: str) -> None:
    """Log a record on one node, and wait until another has stored it."""
    lab.stack.on(writer, f"logger -p authpriv.notice -t sshd {marker}")
    search = f"grep -rls {marker} /var/log/cluster* /var/lib/cluster-*; true"
    wait_for(f"{receiver} to have the record", lambda: lab.stack.on(receiver, search), 120, every=2)


def logs(lab: Lab, subject: Subject, marker: str) -> None:
    topology = subject.topology
    receiver = (topology.audit.collectors if subject.service.name == "audit" else topology.logs.nodes)[0]
    record(lab, list(topology.nodes)[-1], receiver, marker)


def index(lab: Lab, _: Subject, marker: str) -> None:
    lab.stack.on("n1", f"logger {marker}")
    url = f"https://{address_texts(lab.example.topology, 'management')['n3']}:9200/_search?q={marker}"
    login = f"admin:{secret(lab, 'log_search_password')}"
    wait_for("the index to have the record", lambda: marker in curl(lab, url, "-u", login), 180, every=3)


def backup(lab: Lab, _: Subject, marker: str) -> None:
    lab.stack.on("n1", f"cp /etc/hosts /run/hosts; echo '# {marker}' >>/etc/hosts")
    lab.run("backup", "run")
    lab.stack.on("n1", "cat /run/hosts >/etc/hosts")


def ceph(lab: Lab, _: Subject, marker: str) -> None:
    lab.stack.on("n4", f"echo {marker} | dd of=/srv/files/{marker} conv=fsync")
    login = s3_login(lab, "shop")
    assert s3(lab, login, "/pictures/note", "-XPUT", "-d", marker).endswith(" 200")
    assert s3(lab, login, "/pictures/note") == f"{marker} 200"


def hadoop(lab: Lab, _: Subject, marker: str) -> None:
    lab.stack.on("n2", f"yes {marker} | head -n 9999 | {HDFS} -put - /tmp/{marker}", 300)
    assert marker in lab.stack.on("n2", f"{HDFS} -cat /tmp/{marker}", 300)
    lab.run("backup", "run", "hdfs")
    lab.run("backup", "run", "hadoop")


def slurm(lab: Lab, _: Subject, marker: str) -> None:
    token = lab.stack.on("n3", "scontrol token username=researcher").strip().partition("=")[2]
    url = f"{frontend(lab, 'slurm-rest')}/slurm/v0.0.42/jobs"
    for _ in range(4):
        assert curl(lab, url, "-H", f"X-SLURM-USER-TOKEN: {token}", "-H", f"X-Note: {marker}").endswith(" 200")


def spark(lab: Lab, _: Subject, marker: str) -> None:
    job = (
        "from pyspark import SparkContext\n"
        f"print(SparkContext().parallelize(['{marker}'] * 8, 4).repartition(3).collect())"
    )
    submit = "/usr/local/bin/spark-submit --executor-memory 512m --total-executor-cores 2 --executor-cores 1"
    assert marker in lab.stack.on("n4", f"cd /tmp; echo {quote(job)} >job.py; {submit} job.py", 600)


def zabbix(lab: Lab, _: Subject, marker: str) -> None:
    password = secret(lab, "zabbix_admin_password")
    login = f'{{"username":"Admin","password":"{password}"}}'
    request = f'{{"jsonrpc":"2.0","id":"{marker}","method":"user.login","params":{login}}}'
    for _ in range(4):
        answer = curl(lab, f"{frontend(lab, 'zabbix')}/api_jsonrpc.php", "--json", request)
        assert '"result"' in answer


def pacemaker(lab: Lab, _: Subject, marker: str) -> None:
    lab.stack.on("n1", f"attrd_updater --name note --update {marker}")
    wait_for("n2 to know it", lambda: marker in lab.stack.on("n2", "attrd_updater -n note -Q -N n1; true"), 60)


def monitoring(lab: Lab, subject: Subject, marker: str) -> None:
    first, second = subject.topology.monitoring.nodes
    own = f"{CERTIFICATES}/monitoring"
    script = (
        "import ssl, urllib.request as web\n"
        f"tls = ssl.create_default_context(cafile='{CERTIFICATES}/ca.pem')\n"
        f"tls.load_cert_chain('{own}/cert.pem', '{own}/key.pem')\n"
        f"print(web.urlopen('https://{second}:9090/api/v1/query?query=%22{marker}%22', context=tls).read())"
    )
    assert marker in lab.stack.on(first, f"python3 -c {quote(script)}")


SENDERS: dict[str, Callable[[Lab, Subject, str], None]] = dict.fromkeys(DATA, stored) | {  # by service
    "ssh_trust": ssh,
    "audit": logs,
    "web": web,
    "load_balancer": statistics,
    "caches": caches,
    "logs": logs,
    "opensearch": index,
    "backup": backup,
    "monitoring": monitoring,
    "ceph": ceph,
    "hadoop": hadoop,
    "slurm": slurm,
    "spark": spark,
    "zabbix": zabbix,
    "pacemaker": pacemaker,
}
# Why the other services have no client here.
WITHOUT_SENDER = {
    **dict.fromkeys(
        ("base", "network", "firewall", "hardening", "selinux", "access", "certificates", "mounts", "distance"),
        "it sends nothing",
    ),
    **dict.fromkeys(("ntp", "keepalived", "load_agent", "lvs_server"), "it sends only its state"),
    **dict.fromkeys(("standby", "sites", "application_settings"), "the database's client covers it"),
    "grafana": "the example has only a stand-in for it",
    "san": "it needs nodes with their own kernel; see the group drill/ipsec",
    "ipsec": "it needs nodes with their own kernel; see the group drill/ipsec",
}
