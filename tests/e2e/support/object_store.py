"""An S3 store outside of the cluster: OpenStack Swift with TLS, in a lab of one node."""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from ..conftest import KEPT_LABS_DIR, Stack, lab_folder
from .command import CHECKOUT, cluster

NODE, ADDRESS = "store1", "10.89.141.11"
ENDPOINT = f"https://{ADDRESS}:8443"
ACCOUNT, USER, BUCKET = "backup", "bak1", "backups"
TOPOLOGY = f"""
name: e2e-s3-store
provider: podman
network: {{subnet: 10.89.141.0/24}}
nodes:
  {NODE}: {{address: {ADDRESS}}}
"""
HOME, DISK = "/srv/store", "/srv/node/d1"
SWIFT = "memcached swift-account swift-container swift-object swift-proxy"
PREPARE = f"""set -e; install -d -m 750 {HOME}; cd {HOME}; cat > make.sh
apt-get -qq update; apt-get -qq install -y --no-install-recommends openssl >/dev/null
new="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
$new -subj '/CN=Authority of a store' -keyout ca.key -out authority.pem
$new -CA authority.pem -CAkey ca.key -subj /CN=store -addext subjectAltName=IP:{ADDRESS} \\
  -addext basicConstraints=critical,CA:FALSE -keyout server.key -out server.pem"""
WAIT_UNTIL_READY = "\n".join(
    f"curl -sk --retry 100 --retry-delay 1 --retry-connrefused --output /dev/null {address}"
    for address in (*(f"http://127.0.0.1:{port}" for port in (6200, 6201, 6202)), f"{ENDPOINT}/info")
)


@dataclass
class ObjectStore:
    """The S3 store and the access key of its user. `stack` is the lab that runs the store."""

    stack: Stack
    secret: str = field(repr=False)
    key_id: str = f"{ACCOUNT}:{USER}"

    @property
    def authority(self) -> str:
        """Return the CA certificate that signed the store's certificate, as PEM."""
        return self.stack.on(NODE, f"cat {HOME}/authority.pem")

    def count_objects(self) -> int:
        """Return the number of objects."""
        return int(self.stack.on(NODE, f"find {DISK}/objects -name '*.data' | wc -l"))

    @contextmanager
    def stopped(self) -> Iterator[None]:
        """Stop the store, and start it at the end."""
        self.stack.on(NODE, "systemctl stop swift-proxy")
        try:
            yield
        finally:
            self.stack.on(NODE, f"systemctl start swift-proxy\n{WAIT_UNTIL_READY}")

    @contextmanager
    def frozen(self) -> Iterator[None]:
        """Pause the store, so that it accepts connections but never responds. Resume it at the end."""
        self.stack.lab.pause(NODE)
        try:
            yield
        finally:
            self.stack.lab.unpause(NODE)

    @contextmanager
    def data_hidden(self, pattern: str) -> Iterator[None]:
        """Hide data of the store during the block. `pattern` is `objects`, or `*` to hide the buckets as well."""
        self._run_while_stopped(f"mkdir /srv/node/aside; mv {DISK}/{pattern} /srv/node/aside")
        try:
            yield
        finally:
            self._run_while_stopped(f"rm -rf {DISK}/{pattern}; mv /srv/node/aside/* {DISK}; rmdir /srv/node/aside")

    def _run_while_stopped(self, command: str) -> None:
        """Run a command while all services are stopped. Stopping the services also clears their caches."""
        self.stack.on(NODE, f"systemctl stop {SWIFT}; {command}; systemctl start {SWIFT}\n{WAIT_UNTIL_READY}", 120)


@contextmanager
def running_store(folder: Path) -> Iterator[ObjectStore]:
    """Run a store with an empty bucket. The topology and the secret access key are kept in `folder`."""
    folder = lab_folder(folder)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(TOPOLOGY)
    if not KEPT_LABS_DIR:
        cluster("down", folder, "--yes")  # may exist after an aborted test
    result = cluster("up", folder, "--only", "lab", timeout=600)
    try:
        assert result.code == 0, result
        stack = Stack(folder, result)
        yield ObjectStore(stack, ensure_installed(stack, folder / "key"))
    finally:
        if not KEPT_LABS_DIR:
            cluster("down", folder, "--yes")


def ensure_installed(stack: Stack, key_file: Path) -> str:
    """Return the secret access key stored in `key_file`. If that file is missing, install the store first."""
    if not key_file.exists():
        script = (CHECKOUT / "molecule/backup/store/make.sh").read_text()
        result = stack.lab.exec(NODE, ["sh", "-c", PREPARE], stdin=script, timeout=300)
        assert result.returncode == 0, result
        secret = secrets.token_urlsafe(30)
        argv = ["sh", f"{HOME}/make.sh", ACCOUNT, USER, BUCKET]
        result = stack.lab.exec(NODE, argv, stdin=f"{secret}\n", timeout=1200)
        assert result.returncode == 0, result
        key_file.touch(mode=0o600)
        key_file.write_text(secret)
    return key_file.read_text()
