"""A lab of the template `kubernetes` with an application, and its real clients."""

# Needs: micromamba

import json
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException
from pathlib import Path

from cluster_cli.control.kubernetes.lab_software import ensure_software
from cluster_cli.services.kubernetes.network import api_address
from cluster_cli.topology import templates
from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.api import Api, embedded
from tests.e2e.conftest import Stack, lab_folder, running_lab
from tests.e2e.support.command import Done, cluster, wait_for

FILES, VERSION = Path(__file__).with_name("shop"), "1.33.4"
OBJECTIVES = "slo: {outage: 5m, failed_requests: 100, lost_writes: 0}\n"
SECONDS = 3000


@dataclass
class Kube:
    """A running lab."""

    stack: Stack

    def run(self, *args: str | Path, code: int = 0) -> Done:
        done = cluster(*args, "-C", self.stack.folder, timeout=SECONDS)
        print(f"cluster {' '.join(map(str, args))}: exit {done.code} after {done.seconds:.0f} s", flush=True)
        assert done.code == code, done
        return done

    def edit(self, old: str, new: str) -> None:
        path = self.stack.folder / "topology.yml"
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new, 1))

    def settle(self) -> None:
        self.stack.settle(400)

    def assert_up_changes_nothing(self) -> None:
        done = self.run("up", "--no-verify", "-o", "json")
        assert done.json["changed"] == 0, done

    def config(self, *options: str) -> Path:
        path = self.stack.folder / f"kubeconfig{''.join(options)}"
        if not path.exists():
            self.run("kubeconfig", path, *options)
        return path

    def client(self, program: str, *args: str | Path, config: Path | None = None, stdin: str = "") -> Done:
        """Run kubectl or helm on this machine."""
        folder = ensure_software(VERSION, print)
        path = folder / ("helm" if program == "helm" else f"v{VERSION}/bin/linux/amd64/{program}")
        environment = {"KUBECONFIG": str(config or self.config()), "HOME": str(self.stack.folder / "home")}
        done = subprocess.run(
            [path, *args], env=environment, input=stdin, capture_output=True, text=True, timeout=600, check=False
        )
        return Done(done.returncode, done.stdout, done.stderr, 0)

    def kubectl(self, *args: str, stdin: str = "") -> str:
        done = self.client("kubectl", *args, stdin=stdin)
        assert done.code == 0, done
        return done.out

    def names(self, kind: str, *options: str) -> list[str]:
        return sorted(
            row["metadata"]["name"] for row in json.loads(self.kubectl("get", kind, *options, "-ojson"))["items"]
        )

    def members(self, node: str) -> list[str]:
        """Return the members of etcd, as its own client lists them."""
        pki = "/etc/kubernetes/pki/etcd"
        login = (
            f"--cacert {pki}/ca.crt --cert {pki}/peer.crt --key {pki}/peer.key --endpoints https://127.0.0.1:2379"
        )
        return sorted(
            line.split(", ")[2] for line in self.stack.on(node, f"etcdctl {login} member list").splitlines()
        )

    @property
    def address(self) -> str:
        topology = self.stack.workspace.topology
        return api_address(topology, topology.kubernetes)

    def shop_probe(self) -> Callable[[], str]:
        address = self.address
        return lambda: page_problem(address, 80)

    def api_probe(self) -> Callable[[], str]:
        """Return a client that writes through the load balancer, and tries again once, as real clients do."""
        text = self.config().read_text()
        credential = embedded(text, "client-certificate-data") + embedded(text, "client-key-data")
        authority = self.stack.folder / "ca.crt"
        authority.write_bytes(embedded(text, "certificate-authority-data"))
        api = Api(f"{self.address}:8443", 20, credential, authority)

        def write() -> str:
            try:
                api.call(
                    "PATCH", "/api/v1/namespaces/default", {"metadata": {"annotations": {"at": str(time.time())}}}
                )
            except RefusedError as error:
                return str(error)
            return ""

        return lambda: write() and write()

    def wait_for_shop(self) -> None:
        probe = self.shop_probe()
        wait_for("the shop to answer", lambda: not probe(), 300, every=1)


def page_problem(address: str, port: int, seconds: float = 20) -> str:
    """Return what is wrong with the shop's page; empty if it is right."""
    try:
        with closing(HTTPConnection(address, port, timeout=seconds)) as connection:
            connection.request("GET", "/", headers={"Host": "shop.example.com"})
            body = connection.getresponse().read().decode().strip()
    except (OSError, HTTPException) as error:
        return repr(error)
    return "" if body == "{{ shop }}" else body or "no text"


@dataclass
class Watch:
    """The results of a client."""

    count: int = 0
    problems: list[str] = field(default_factory=list)


@contextmanager
def watching(probe: Callable[[], str]) -> Iterator[Watch]:
    """Repeat a request until the block ends."""
    watch, stop = Watch(), threading.Event()

    def repeat() -> None:
        while not stop.wait(0.25):
            watch.count += 1
            if problem := probe():
                watch.problems.append(f"{time.strftime('%X')} {problem}")

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield watch
    finally:
        stop.set()
        thread.join()
        print(f"{len(watch.problems)} of {watch.count} requests failed", flush=True)


@contextmanager
def kubernetes_lab(folder: Path, name: str, more: str) -> Iterator[Kube]:
    """Run the template with the shop. `more` continues the section `kubernetes`."""
    shutil.copytree(FILES, lab_folder(folder), dirs_exist_ok=True)
    text = templates.render_template("kubernetes", name)
    with running_lab(folder, f"{text}  manifests: [manifests]\n{more}{OBJECTIVES}") as stack:
        yield Kube(stack)
