"""Remove an account of each service while its client is connected. The examples call it `leaver`."""

import json
import re
import subprocess
from collections.abc import Callable
from shlex import quote

import yaml

from tests.conformance.data import CERTIFICATES
from tests.conformance.lab import TIMEOUT, Lab
from tests.e2e.support.command import cluster, wait_for

from .clients import HDFS, MEMCACHED, curl, frontend, s3, s3_login, secret


class Session:
    """A client on a node that stays connected, and reads its commands from its standard input."""

    def __init__(self, lab: Lab, node: str, name: str, command: str) -> None:
        self.lab, self.node, self.file = lab, node, f"/run/session-{name}"
        script = f"tail -f {self.file}.in | ({command}; echo ended) >{self.file}.out 2>&1"
        lab.stack.on(node, f": >{self.file}.in; : >{self.file}.out; echo {quote(script)} >{self.file}")
        lab.stack.on(node, f"systemd-run -q --collect --unit=session-{name} sh {self.file}")

    def expect(self, line: str, pattern: str, seconds: int = 120) -> None:
        """Send a line, and wait for new output that has a pattern."""
        before = len(self.output())
        self.lab.stack.on(self.node, f"echo {quote(line)} >>{self.file}.in")
        try:
            wait_for(
                f"{pattern} after `{line}`", lambda: re.search(pattern, self.output()[before:]), seconds, every=1
            )
        except AssertionError as error:
            raise AssertionError(f"{error}: {self.output()[-2000:]}") from None

    def output(self) -> str:
        return self.lab.stack.on(self.node, f"cat {self.file}.out")


def edit(lab: Lab, path: str, value: object = None) -> None:
    """Set a field of the topology, or remove it."""
    file = lab.stack.folder / "topology.yml"
    sections = parent = yaml.safe_load(file.read_text())
    *keys, last = path.split(".")
    for key in keys:
        parent = parent.setdefault(key, {})
    parent.pop(last) if value is None else parent.update({last: value})
    file.write_text(yaml.safe_dump(sections, sort_keys=False))


def apply(lab: Lab, *stages: str, accept: str = "") -> None:
    """Run these stages. With `accept`, the run must first ask for that."""
    options = ["--no-verify", *(f"--only={stage}" for stage in stages)]
    if accept:
        done = cluster("up", lab.stack.folder, "--yes", *options, timeout=TIMEOUT)
        assert (done.code, f"--accept-loss {accept}" in done.err) == (6, True), done
    lab.run("up", *options, *(["--accept-loss", accept] if accept else []))


def rotate(lab: Lab, *arguments: str) -> None:
    done = cluster("secrets", "rotate", *arguments, "-C", lab.stack.folder, timeout=TIMEOUT)
    assert done.code == 0, done


def answer(lab: Lab, node: str, command: str) -> str:
    return lab.stack.on(node, f"({command}) 2>&1; true", 300)


def operators(lab: Lab) -> None:
    key = lab.stack.folder / "leaver"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    edit(
        lab, "access.operators.leaver", {"role": "operator", "keys": [key.with_suffix(".pub").read_text().strip()]}
    )
    apply(lab, "ssh_trust", "access")
    options = ("BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "IdentitiesOnly=yes")
    ssh = [
        "ssh",
        "-F/dev/null",
        *(f"-o{it}" for it in options),
        "-i",
        key,
        f"leaver@{lab.stack.workspace.host('n1').address}",
    ]
    with subprocess.Popen([*ssh, "echo in; sleep 900"], stdout=subprocess.PIPE, text=True) as session:
        assert session.stdout.readline() == "in\n"
        edit(lab, "access.operators.leaver")
        apply(lab, "ssh_trust", "access")
        assert session.wait(60) != 0
    assert (
        "Permission denied" in subprocess.run([*ssh, "true"], capture_output=True, text=True, check=False).stderr
    )


def applications(lab: Lab) -> None:
    files = "ls /etc/cluster/applications/*/*"
    assert "settings.env" in answer(lab, "n1", files)
    edit(lab, "applications.shop.nodes", ["n3"])
    lab.run("up", "--no-verify")
    assert "No such file" in answer(lab, "n1", files)
    assert "settings.env" in answer(lab, "n3", files)


def caches(lab: Lab) -> None:
    address, pid = lab.stack.workspace.host("n1").address, "systemctl show -P MainPID memcached"
    client = f"python3 -c {quote(MEMCACHED)} {address}"
    session, server = Session(lab, "n2", "memcached", client), lab.stack.on("n1", pid)
    session.expect("first", "first")
    edit(lab, "caches.pages.accounts", {"shop": {}})
    apply(lab, "caches")
    session.expect("second", "(?s)Error.*ended")
    old = secret(lab, "memcached_pages.shop")
    rotate(lab, "memcached_pages.shop")
    assert answer(lab, "n2", f"echo third | {client}") == "third\n"
    for login in ({"shop": old}, {"app": secret(lab, "memcached_pages.app")}):
        stale = MEMCACHED.replace("address=sys.argv[1]", f"accounts={login}")
        assert "Auth failure" in answer(lab, "n1", f"python3 -c {quote(stale)} </dev/null")
    served = f"openssl s_client -connect {address}:11211 </dev/null 2>/dev/null | openssl x509 -noout -serial"
    before = lab.stack.on("n1", served)
    lab.run("certs", "renew", "--force")
    assert (lab.stack.on("n1", served) != before, lab.stack.on("n1", pid)) == (True, server)


def etcd(_: Lab, login: str) -> str:
    own = f"{CERTIFICATES}/coordination-locks"
    tls = f"--cacert {CERTIFICATES}/ca.pem --cert {own}/cert.pem --key {own}/key.pem"
    return f"ETCDCTL_API=3 etcdctl --endpoints https://n2:2379 {tls} --user '{login}' --command-timeout 30s"


def zookeeper(lab: Lab, name: str, login: str) -> Session:
    properties = (
        *("client.secure=true", "clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty"),
        f"ssl.keyStore.location={CERTIFICATES}/coordination-flags/combined.pem",
        f"ssl.trustStore.location={CERTIFICATES}/ca.pem",
    )
    java = f"java -cp '/usr/share/java/*' {' '.join(f'-Dzookeeper.{it}' for it in properties)}"
    session = Session(
        lab, "n1", name, f"{java} org.apache.zookeeper.ZooKeeperMain -waitforconnection -server n2:2281"
    )
    session.expect(f"addauth digest {login}\nls /", "zookeeper]")
    return session


def coordination(lab: Lab) -> None:
    def login(service: str, account: str) -> str:
        return f"{account}:{secret(lab, f'coordination_{service}.{account}')}"

    leaver = etcd(lab, login("locks", "leaver"))
    watch = Session(lab, "n1", "etcd", f"{leaver} watch -i")
    watch.expect("watch /leaver/old", "")
    wait_for(
        "a watch", lambda: lab.stack.on("n1", f"{leaver} put /leaver/old seen") and "seen" in watch.output(), 60
    )
    session = zookeeper(lab, "leaver", login("flags", "leaver"))
    session.expect("create /leaver/own kept auth::cdrwa", "Created /leaver/own")
    accounts = yaml.safe_load((lab.stack.folder / "topology.yml").read_text())["coordination"]["flags"]["accounts"]
    for service in ("locks", "flags"):
        edit(lab, f"coordination.{service}.accounts.leaver")
    apply(lab, "coordination", accept="coordination.flags.accounts.leaver")
    assert "authentication failed" in answer(lab, "n1", f"{leaver} put /leaver/new a")
    watch.expect("watch /leaver/new", "(?i)denied|cancel|invalid|ended")
    for command in ("get /leaver/own", "create /leaver/own/new", "create /leaver/new"):
        session.expect(command, "Insufficient permission")
    edit(lab, "coordination.flags.accounts", accounts)
    apply(lab, "coordination")
    session.expect("get /leaver/own", "kept")

    rotate(lab, "coordination_flags.leaver", "--keep-old")
    session.expect("create /leaver/own/late later auth::cdrwa", "Created")
    rotate(lab, "coordination_flags.leaver")
    session.expect("get /leaver/own", "Insufficient permission")
    zookeeper(lab, "new", login("flags", "leaver")).expect("get /leaver/own/late", "later")
    old = etcd(lab, login("locks", "shop"))
    rotate(lab, "coordination_locks.shop")
    assert "authentication failed" in answer(lab, "n1", f"{old} get /shop/a")
    lab.stack.on("n1", f"{etcd(lab, login('locks', 'shop'))} get /shop/a")
    lab.stack.on("n1", "systemctl stop 'session-*'")


def ceph(lab: Lab) -> None:
    leaver, old = s3_login(lab, "leaver"), s3_login(lab, "shop")
    assert s3(lab, leaver, "/drafts/a", "-XPUT", "-d", "kept").endswith(" 200")
    edit(lab, "ceph.s3.accounts.leaver")
    lab.run("up", "--no-verify", "--only=ceph", "--accept-loss", "ceph.s3")
    assert {s3(lab, leaver, "/drafts/a")[-3:] for _ in range(4)} == {"403"}
    rotate(lab, "ceph_s3_secret_key.shop", "--keep-old")
    new = s3_login(lab, "shop")
    assert [s3(lab, login, "/pictures")[-3:] for login in (old, new)] == ["200", "200"]
    rotate(lab, "ceph_s3_secret_key.shop")
    assert [s3(lab, login, "/pictures")[-3:] for login in (old, new)] == ["403", "200"]
    share_contents(lab)


def share_contents(lab: Lab) -> None:
    """A node's key opens only its shares' contents. A share with files from before the namespaces keeps them."""

    def objects(namespace: str) -> str:
        return answer(lab, "n4", f"rados --id node-n4 --pool shares.data --namespace '{namespace}' ls")

    lab.stack.on("n4", "echo new | dd of=/srv/files/new conv=fsync")
    assert ".00000000" in objects("share-files")
    assert all("not permitted" in objects(namespace) for namespace in ("share-other", ""))
    as_released = (
        "import cephfs\nwith cephfs.LibCephFS(conffile='') as files:\n"
        "    files.removexattr('/volumes/files', 'ceph.dir.layout')\n"
        "    file = files.open('/volumes/files/old', 'w', 0o644); files.write(file, b'old', 0)"
        "; files.fsync(file, 0)"
    )
    lab.stack.on("n1", f"python3 -c {quote(as_released)} && ceph config-key rm cluster/isolated-shares", 120)
    lab.run("up", "--no-verify", "--only=ceph", "--full")
    assert "not permitted" in objects("share-other")
    lab.stack.on("n4", "systemctl restart srv-files.mount", 120)  # for a ticket with the new rights
    assert lab.stack.on("n4", "cd /srv/files; cp -a old copy; mv copy old; sync old; cat old") == "old"
    lab.run("up", "--no-verify", "--only=ceph", "--full")
    assert "not permitted" in objects("")


def slurm(lab: Lab) -> None:
    def request(token: str) -> str:
        job = {"script": "#!/bin/sh\ntrue", "current_working_directory": "/tmp", "environment": ["A=b"]}
        url = f"{frontend(lab, 'slurm-rest')}/slurm/v0.0.42/job/submit"
        return curl(lab, url, "-H", f"X-SLURM-USER-TOKEN: {token}", "--json", json.dumps({"job": job}))[-3:]

    as_leaver, jobs = "cd /tmp; runuser -u leaver --", "squeue --noheader --users 20002 --states PD,R"
    token = lab.stack.on("n3", f"{as_leaver} scontrol token lifespan=31536000").strip().partition("=")[2]
    assert request(token) == "200"
    shell = Session(lab, "n3", "leaver", f"{as_leaver} sh")
    shell.expect(
        "sbatch -w n4 --wrap 'sleep 999'; sbatch --begin now+1hour --wrap true", "(?s)Submitted.*Submitted"
    )
    edit(lab, "slurm.users.leaver")
    apply(lab, "slurm", accept="slurm.users.leaver")
    assert "ended" in shell.output()
    assert lab.stack.on("n3", jobs) == ""
    assert "200" not in {request(token) for _ in range(4)}
    assert request(lab.stack.on("n3", "scontrol token username=researcher").strip().partition("=")[2]) == "200"
    assert lab.stack.on("n3", "stat -c %u /srv/files/leaver") == "20002\n"
    edit(lab, "slurm.users.leaver", {"uid": 20002})
    apply(lab, "slurm", accept="slurm.users.leaver")
    assert lab.stack.on("n1", "id -u leaver") == "20002\n"


def hadoop(lab: Lab) -> None:
    def run(user: str, command: str) -> str:
        return answer(lab, "n3", f"cd /tmp; runuser -u {user} -- sh -c {quote(command)}")

    lab.stack.on("n3", "useradd alice; useradd leaver; useradd stranger")
    for user in ("alice", "leaver"):
        password = secret(lab, f"kerberos_user.{user}")
        assert "done" in run(user, f"echo '{password}' | /usr/local/bin/hadoop-login && echo done")
    private = "-D fs.permissions.umask-mode=077"
    assert run("alice", f"echo private | {HDFS} {private} -put - /user/alice/note && echo done").endswith("done\n")
    as_alice = f"HADOOP_USER_NAME=alice {HDFS}"
    assert "Permission denied: user=leaver" in run("leaver", f"{as_alice} -cat /user/alice/note")
    assert "Permission denied" in run("leaver", f"{as_alice} -rm -r -skipTrash /user/alice")
    plain = "-D hadoop.security.authentication=simple -D dfs.client.failover.max.attempts=2"
    assert re.search(
        "not enabled|cannot authenticate", run("stranger", f"{as_alice} {plain} -cat /user/alice/note")
    )
    by_name = (
        "import http.client, ssl\n"
        "link = http.client.HTTPSConnection('n1', 9870, context=ssl._create_unverified_context())\n"
        "link.request('DELETE', '/webhdfs/v1/user/alice?op=DELETE&recursive=true&user.name=alice')\n"
        "print(link.getresponse().status)"
    )
    assert run("stranger", f"python3 -c {quote(by_name)}") == "401\n"
    assert run("alice", f"{HDFS} -cat /user/alice/note").endswith("private\n")

    entries = "/usr/local/lib/cluster/hadoop-java /usr/local/lib/cluster/hadoop-client/Entries.java /tmp/leaver a"
    impatient = "<property><name>dfs.client.failover.max.attempts</name><value>4</value></property>"
    lab.stack.on("n3", f"cp -rL /etc/hadoop/conf /tmp; sed -i 's|</configuration>|{impatient}&|' /tmp/conf/*.xml")
    session = Session(lab, "n3", "leaver", f"cd /tmp; HADOOP_CONF_DIR=/tmp/conf runuser -u leaver -- {entries}")
    session.expect("write 1", "(?m)^ok")
    edit(lab, "hadoop.kerberos.users", ["alice"])
    apply(lab, "hadoop")
    session.expect("write 2", "(?m)^failed", 300)
    print(session.output()[-1000:])
    assert "/tmp/leaver/a/2" not in (listing := lab.stack.on("n3", f"{HDFS} -ls /tmp/leaver/a", 300))
    assert "/tmp/leaver/a/1" in listing


REMOVALS: dict[str, Callable[[Lab], None]] = {  # by service; e2e/former_accounts has databases and Redis
    "access": operators,
    "application_settings": applications,
    "caches": caches,
    "coordination": coordination,
    "ceph": ceph,
    "slurm": slurm,
    "hadoop": hadoop,
}
