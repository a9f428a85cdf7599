"""Write one value into a service, and read it from a node, with the service's own client.

This is the only code of the suite that knows a service. Each service with replicated data needs a class here.
"""

import subprocess
from abc import ABC, abstractmethod
from collections.abc import Iterable
from dataclasses import dataclass

from cluster_cli.contract.members import Members
from cluster_cli.topology.site_pairs import first_site
from tests.e2e.conftest import Stack
from tests.e2e.support.command import cluster
from tests.fork_server import CLUSTER

CERTIFICATES = "/etc/cluster/certificates"
ACCOUNT = "shop"  # each example has an account, schema, prefix or directory of this name


@dataclass(frozen=True)
class Data(ABC):
    """The test value in the group of nodes `members`."""

    stack: Stack
    members: Members

    @property
    def name(self) -> str:
        """Return the name of the database, cache or the like."""
        return self.members.name

    @abstractmethod
    def write(self, value: str) -> None:
        """Replace the value."""

    @abstractmethod
    def read(self, node: str) -> str:
        """Return a text that contains the value as a node has it."""

    def is_on_disk(self, node: str, value: str, folders: Iterable[str]) -> bool:
        """Return whether a node still has a value, although the service is stopped."""
        return bool(self.stack.on(node, f"grep -rlsF {value} {' '.join(folders)} /dev/null; true"))

    def secret(self, name: str) -> str:
        """Return a password of the cluster."""
        done = cluster("secrets", "show", name, "-C", self.stack.folder)
        assert done.code == 0, done
        return done.out.strip()


class DatabaseData(Data):
    def write(self, value: str) -> None:
        table = "CREATE TABLE IF NOT EXISTS shop.test (id INT PRIMARY KEY, value TEXT)"
        active = first_site(self.stack.workspace.topology, self.name)
        self.sql(f"{table}; REPLACE INTO shop.test VALUES (1, '{value}')", active)

    def read(self, node: str) -> str:
        return self.sql("SELECT value FROM shop.test", self.name, "--node", node)

    def sql(self, statements: str, *args: str) -> str:
        argv = [CLUSTER, "db", "shell", *args, "-C", self.stack.folder]
        result = subprocess.run(argv, input=statements, capture_output=True, text=True, timeout=120, check=False)
        assert result.returncode == 0, result
        return result.stdout


class CacheData(Data):
    def write(self, value: str) -> None:
        self.client(str(self.members.primary(self.stack.status())), f"set test {value}")

    def read(self, node: str) -> str:
        return self.client(node, "get test")

    def client(self, node: str, command: str) -> str:
        engine = self.stack.workspace.topology.caches[self.name].engine
        login = f"--user {ACCOUNT} --pass '{self.secret(f'cache_{self.name}.{ACCOUNT}')}'"
        return self.stack.on(
            node, f"{engine}-cli -e --tls --cacert {CERTIFICATES}/ca.pem -h {node} {login} {command}"
        )


class CoordinationData(Data):
    def write(self, value: str) -> None:
        self.client(self.members.nodes[0], etcd=f"put /shop/test {value}", zookeeper=f"set /shop {value}")

    def read(self, node: str) -> str:
        return self.client(node, etcd="get --consistency=s /shop/test", zookeeper="get /shop")

    def client(self, node: str, etcd: str, zookeeper: str) -> str:
        login = f"{ACCOUNT}:{self.secret(f'coordination_{self.name}.{ACCOUNT}')}"
        own, authority = f"{CERTIFICATES}/coordination-{self.name}", f"{CERTIFICATES}/ca.pem"
        if self.stack.workspace.topology.coordination[self.name].engine == "etcd":
            tls = f"--cacert {authority} --cert {own}/cert.pem --key {own}/key.pem"
            options = f"--endpoints https://{node}:2379 {tls} --user '{login}' --command-timeout 30s"
            return self.stack.on(node, f"ETCDCTL_API=3 etcdctl {options} {etcd}")
        properties = (
            *("client.secure=true", "clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty"),
            *(f"ssl.keyStore.location={own}/combined.pem", f"ssl.trustStore.location={authority}"),
        )
        flags = " ".join(f"-Dzookeeper.{item}" for item in properties)
        # Debian's zkCli.sh does not load the libraries for TLS.
        main = f"org.apache.zookeeper.ZooKeeperMain -waitforconnection -server {node}:2281"
        shell = f"java -cp '/usr/share/java/*' {flags} {main}"
        return self.stack.on(node, f"printf '%s\\n' 'addauth digest {login}' '{zookeeper}' quit | {shell}")


class ShareData(Data):
    def write(self, value: str) -> None:
        self.stack.on(self.members.nodes[0], f"echo {value} | dd of=/srv/{self.name}/test conv=fsync")

    def read(self, node: str) -> str:
        """Read the node's own replica, because a mount would also use the replicas of other nodes."""
        return self.stack.on(node, f"cat /var/lib/cluster-shares/{self.name}/brick/test")


class HadoopData(Data):
    """The value is the name of a directory, so that it is a part of the metadata."""

    def write(self, value: str) -> None:
        hdfs = "/usr/local/bin/hdfs dfs"
        self.stack.on(self.members.nodes[0], f"{hdfs} -rm -r -f /shop && {hdfs} -mkdir -p /shop/{value}", 300)

    def read(self, node: str) -> str:
        """A standby answers no client, so this reads through the active NameNode."""
        return self.stack.on(node, "/usr/local/bin/hdfs dfs -ls /shop", 300)


class KubernetesData(Data):
    def write(self, value: str) -> None:
        self.kubectl(self.members.nodes[0], f"annotate --overwrite namespace/default shop={value}")

    def read(self, node: str) -> str:
        return self.kubectl(node, "get namespace/default -o yaml")

    def kubectl(self, node: str, arguments: str) -> str:
        """Ask the node's own server, which uses only the node's own member of etcd."""
        return self.stack.on(
            node,
            f"/usr/local/bin/kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://{node}:6443 {arguments}",
        )


class DrbdData(Data):
    """The group of Pacemaker has the name of its DRBD resource."""

    FOLDER, DISK = "/var/www/html", "/dev/disk/by-id/lab-data"

    def write(self, value: str) -> None:
        self.where_mounted(f"echo {value} > {self.FOLDER}/test")

    def read(self, node: str) -> str:
        """Read the disk below DRBD, because a secondary cannot mount it. Freezing empties the journal."""
        self.where_mounted(f"fsfreeze -f {self.FOLDER} && fsfreeze -u {self.FOLDER}")
        return self.from_disk(node)

    def is_on_disk(self, node: str, value: str, _: Iterable[str]) -> bool:
        return value in self.from_disk(node)

    def from_disk(self, node: str) -> str:
        return self.stack.on(node, f"blockdev --flushbufs {self.DISK}; debugfs -c -R 'cat /test' {self.DISK}")

    def where_mounted(self, command: str) -> None:
        for node in self.members.nodes:
            self.stack.on(node, f"if mountpoint -q {self.FOLDER}; then {command}; fi")


DATA: dict[str, type[Data]] = {  # by the name of the service
    "database": DatabaseData,
    "caches": CacheData,
    "coordination": CoordinationData,
    "shares": ShareData,
    "hadoop": HadoopData,
    "kubernetes": KubernetesData,
    "pacemaker": DrbdData,
}
