"""Fill each kind of store with random data, and compute a checksum of all that it has, with its own client."""

import hashlib
import shlex
from abc import ABC, abstractmethod
from dataclasses import dataclass

from cluster_cli.security.secrets.store import Secrets
from tests.e2e.conftest import Stack

CLIENT_NODE, SERVER_NODE, SECONDS = "ops1", "n1", 300
AUTHORITY = "/etc/cluster/certificates/ca.pem"
RANDOM_TEXT = "$(head -c 600 /dev/urandom | base64 -w0)"
S3_CLIENT = """
import hashlib, os, sys, boto3
step, endpoint, authority, key, secret = sys.argv[1:]
s3 = boto3.client("s3", "default", verify=authority, endpoint_url=endpoint, aws_access_key_id=key,
                  aws_secret_access_key=secret)
if step == "fill":
    small = {f"a folder/\\xe4 {n}": 20_000 for n in range(30)}
    for name, size in {"empty": 0, "large": 9_000_000, **small}.items():
        s3.put_object(Bucket="pictures", Key=name, Body=os.urandom(size), ContentType="image/png",
                      Metadata={"size": str(size)})
else:
    for row in s3.list_objects_v2(Bucket="pictures").get("Contents", ()):
        found = s3.get_object(Bucket="pictures", Key=row["Key"])
        content = hashlib.sha256(found["Body"].read()).hexdigest()
        print(ascii(row["Key"]), found["ContentType"], found["Metadata"], content)
"""


@dataclass(frozen=True)
class Client(ABC):
    stack: Stack

    @abstractmethod
    def fill(self) -> None:
        """Write random data."""

    @abstractmethod
    def contents(self) -> str:
        """Return a text that depends on all data of the store."""

    def checksum(self) -> str:
        return hashlib.sha256(self.contents().encode()).hexdigest()

    def secret(self, name: str) -> str:
        workspace = self.stack.workspace
        return Secrets.open(workspace.paths.secrets, workspace.topology.name).get(name)


class Database(Client):
    def fill(self) -> None:
        self.sql("CREATE TABLE orders (id INT PRIMARY KEY, note TEXT)")
        self.sql(f"INSERT INTO orders VALUES {', '.join(f'({n}, SHA2(RAND(), 512))' for n in range(1000))}")

    def contents(self) -> str:
        return "".join(self.sql(f"SELECT * FROM {table} ORDER BY 1") for table in self.sql("SHOW TABLES").split())

    def sql(self, statement: str) -> str:
        login = f"-h {SERVER_NODE} --ssl-ca {AUTHORITY} -u shop '-p{self.secret('database_main.shop')}'"
        return self.stack.on("n2", f"mariadb --no-defaults {login} -N shop -e '{statement}'", SECONDS)


class Share(Client):
    def fill(self) -> None:
        script = """set -e; cd /srv/uploads; chown www-data: .; mkdir -p 'a folder/empty'
            for n in $(seq 30); do head -c 20000 /dev/urandom >"a folder/$n"; done
            head -c 9000000 /dev/urandom >large; ln -s large link; touch .hidden
            chown -R www-data: 'a folder'; chmod 640 large; sync large"""
        self.stack.on(CLIENT_NODE, script, SECONDS)

    def contents(self) -> str:
        script = r"""set -e; cd /srv/uploads
            find . -path ./.cluster-restore -prune -o -printf '%p %y %m %U:%G %l\n' | sort
            find . -path ./.cluster-restore -prune -o -type f -exec sha256sum {} + | sort"""
        return self.stack.on(CLIENT_NODE, script, SECONDS)


class Cache(Client):
    def fill(self) -> None:
        commands = f'for n in $(seq 200); do echo "set key$n {RANDOM_TEXT}"; done'
        self.stack.on(SERVER_NODE, f"{commands} | {self.client()}", SECONDS)

    def contents(self) -> str:
        client = self.client()
        keys = sorted(self.stack.on(SERVER_NODE, f"{client} --scan", SECONDS).split())
        names = " ".join(keys)
        return names and names + self.stack.on(SERVER_NODE, f"{client} mget {names}", SECONDS)

    def client(self) -> str:
        # On a busy machine, the status can lack the primary for a moment.
        primary = next(filter(None, (self.stack.status()["caches"]["sessions"]["primary"] for _ in range(20))))
        login = f"--user shop --pass '{self.secret('cache_sessions.shop')}' --no-auth-warning"
        return f"redis-cli -e --tls --cacert {AUTHORITY} -h {primary} {login}"


class Etcd(Client):
    def fill(self) -> None:
        command = f'for n in $(seq 20); do {self.client()} put /shop/$n "{RANDOM_TEXT}" || exit; done'
        self.stack.on(SERVER_NODE, command, SECONDS)

    def contents(self) -> str:
        return self.stack.on(SERVER_NODE, f"{self.client()} get --prefix /shop/", SECONDS)

    def client(self) -> str:
        own = "/etc/cluster/certificates/coordination-locks"
        tls = f"--cacert {AUTHORITY} --cert {own}/cert.pem --key {own}/key.pem"
        login = f"--user 'shop:{self.secret('coordination_locks.shop')}' --command-timeout 30s"
        return f"etcdctl --endpoints https://{SERVER_NODE}:2379 {tls} {login}"


class Bucket(Client):
    def fill(self) -> None:
        self.run("fill")

    def contents(self) -> str:
        return self.run("list")

    def run(self, step: str) -> str:
        endpoint = f"https://{self.stack.workspace.host(CLIENT_NODE).address}:9000"
        keys = (self.secret(f"ceph_s3_{kind}_key.shop") for kind in ("access", "secret"))
        argv = [
            "env",
            "AWS_EC2_METADATA_DISABLED=true",
            "python3",
            "-c",
            S3_CLIENT,
            step,
            endpoint,
            AUTHORITY,
            *keys,
        ]
        return self.stack.on(CLIENT_NODE, shlex.join(argv), SECONDS)


CLIENTS = {"main": Database, "uploads": Share, "sessions": Cache, "locks": Etcd, "pictures": Bucket}
