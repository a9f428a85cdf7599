"""Kubernetes under real clients: charts, ports, losses of power, certificates, settings and changes of nodes."""

import json
import re
from collections.abc import Iterator

import pytest

from tests.figures import report, report_outage

from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill
from .support.kubernetes import Kube, kubernetes_lab, page_problem, watching

pytestmark = only_in_drills

CONTROL_PLANE = ["cp1", "cp2", "cp3"]
# Signs a node's certificates again, so that they began a year ago and end in two days.
AGE = """python3 - <<'END'
import base64, datetime, pathlib, sys
sys.path.insert(0, "/usr/local/lib/cluster/kubernetes")
from cluster_node.kubernetes import certificates, names
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
now = datetime.datetime.now(datetime.UTC)
signers = {"CN=etcd-ca": "etcd/ca", "CN=front-proxy-ca": "front-proxy-ca"}
begins, ends = now - datetime.timedelta(363), now + datetime.timedelta(2)
for path in map(pathlib.Path, {**names.SERVER_FILES, **names.KUBELET_CERTIFICATE}.values()):
    if text := certificates.read(path).encode():
        old = x509.load_pem_x509_certificate(text)
        key = pathlib.Path("/etc/kubernetes/pki", signers.get(old.issuer.rfc4514_string(), "ca") + ".key")
        parts = old.issuer, old.subject, old.public_key(), 1, begins, ends, [*old.extensions]
        new = x509.CertificateBuilder(*parts)
        new = new.sign(serialization.load_pem_private_key(key.read_bytes(), None), hashes.SHA256())
        new = new.public_bytes(serialization.Encoding.PEM)
        content = path.read_bytes().replace(text, new)
        path.write_bytes(content.replace(base64.b64encode(text), base64.b64encode(new)))
END"""


@pytest.fixture(scope="module")
def kube(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Kube]:
    with kubernetes_lab(tmp_path_factory.mktemp("kube"), "kube", "  drain_timeout: 40s\n") as lab:
        yield lab


def test_the_manifests_serve_pages_and_pods_are_no_drift(kube: Kube) -> None:
    kube.wait_for_shop()
    kube.run("up", "--no-verify")
    kube.kubectl("-n", "shop", "rollout", "restart", "deployment/shop")
    kube.kubectl("-n", "shop", "rollout", "status", "deployment/shop")
    done = kube.run("up", "--no-verify", "-o", "json")
    assert done.json["changed"] == 0
    assert "applying all roles" not in done.err
    assert max(stage["seconds"] for stage in done.json["stages"] if stage["name"] == "kubernetes") == 0


def test_helm_installs_a_chart_and_a_viewer_changes_nothing(kube: Kube) -> None:
    done = kube.client(
        "helm", "upgrade", "-i", "hello", kube.stack.folder / "chart", "--set=text=by hand", "--wait"
    )
    assert done.code == 0, done
    assert kube.kubectl("logs", "deployment/hello") == "by hand\n"
    viewer = kube.config("--read-only")
    assert kube.client("kubectl", "get", "pods", config=viewer).code == 0
    for forbidden in (("get", "secrets"), ("delete", "deployment/hello")):
        assert "Forbidden" in kube.client("kubectl", *forbidden, config=viewer).err
    assert kube.client("helm", "uninstall", "hello").code == 0


def test_only_the_topology_opens_a_node_port_and_up_applies_charts_and_labels(kube: Kube) -> None:
    worker = kube.stack.workspace.host("worker1").address
    assert "timed out" in page_problem(worker, 31000, seconds=3)
    (kube.stack.folder / "values.yml").write_bytes("text: grüezi\r\n".encode("utf-16"))
    charts = "  charts: {greeting: {chart: chart, namespace: greetings, values: values.yml}}\n"
    kube.edit("  drain_timeout: 40s\n", f"  drain_timeout: 40s\n{charts}firewall: {{open: [{{port: 31000}}]}}\n")
    kube.edit("    worker2: {} #", "    worker2: {labels: {disk: ssd}, taints: ['slow:PreferNoSchedule']} #")
    plan = kube.run("plan", code=3)
    print(plan.out)
    assert "install the chart greeting" in plan.out
    assert "greetings" not in kube.names("namespaces")
    kube.run("up")
    assert {page_problem(worker, 31000) for _ in range(10)} == {""}
    assert kube.kubectl("-n", "greetings", "logs", "deployment/greeting") == "grüezi\n"
    assert kube.names("nodes", "--selector=disk=ssd") == ["worker2"]
    assert kube.run("up", "--full", "--no-verify", "-o", "json").json["changed"] == 0


@pytest.mark.parametrize("node", [*CONTROL_PLANE, "worker1"])
def test_a_node_loses_power(kube: Kube, node: str) -> None:
    kube.settle()
    target = "control-plane" if node in CONTROL_PLANE else "workers"
    done = drill(kube.stack, f"kubernetes/{target}/node-killed", "--node", node, "--seconds", "25")
    assert_drills_passed(done)
    clients = {row["name"].split()[0]: row for row in done.json["drills"][0]["clients"]}
    assert not clients["kubernetes"]["lost"]
    report_outage(f"{node} loses power: API without writes", clients["kubernetes"]["outage"], aim=5)
    report(f"{node} loses power: Ingress without pages", clients["ingress"]["outage"], "s")


def test_certificates_near_their_end_are_renewed_while_the_api_is_used(kube: Kube) -> None:
    kube.settle()
    for node in CONTROL_PLANE:
        kube.stack.on(node, AGE)
    before = kube.run("certs", "-o", "json", code=1).json["nodes"]
    assert before["cp1"]["kubernetes-admin"]["days_left"] < 3
    assert before["cp2"]["kubernetes-kubelet"]["days_left"] < 3
    with watching(kube.api_probe()) as writes:
        kube.stack.on("cp3", "systemctl start cluster-kubernetes-renew.service", 600)
        assert (
            kube.run("certs", "-o", "json", code=1).json["nodes"]["cp3"]["kubernetes-apiserver"]["days_left"] > 300
        )
        kube.run("certs", "renew")
    assert writes.problems == []
    after = kube.run("certs", "-o", "json").json["nodes"]
    own = [row for rows in after.values() for name, row in rows.items() if name.startswith("kubernetes-")]
    assert min(row["days_left"] for row in own) > 300
    served = (
        "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -checkend 9000000"
    )
    assert "will not expire" in kube.stack.on("cp1", served)


def test_own_settings_reach_all_nodes_and_bad_ones_stop_at_the_first(kube: Kube) -> None:
    kube.settle()
    own = "{kind: ClusterConfiguration, apiServer: {extraArgs: [{name: no-such-option, value: 2h}]}}"
    kube.edit(
        "  drain_timeout:",
        f"  kubeadm: |\n    {own}\n    ---\n    {{kind: KubeletConfiguration, maxPods: 77}}\n  drain_timeout:",
    )
    with watching(kube.api_probe()) as writes:
        assert "the previous configuration is back" in kube.run("up", "--only", "kubernetes", code=1).err
        kube.settle()
        kube.edit("no-such-option", "event-ttl")
        kube.run("up")
    assert writes.problems == []
    for node in CONTROL_PLANE:
        assert "--event-ttl=2h" in kube.stack.on(node, "pgrep -a kube-apiserver")
    assert {
        row["status"]["capacity"]["pods"] for row in json.loads(kube.kubectl("get", "nodes", "-ojson"))["items"]
    } == {"77"}


def test_a_drain_respects_a_disruption_budget(kube: Kube) -> None:
    def nodes_of_shop() -> list[str]:
        return kube.kubectl("-n", "shop", "get", "pods", "-ojsonpath={.items[*].spec.nodeName}").split()

    def need(replicas: int) -> None:
        manifest = kube.stack.folder / "manifests/shop.yml"
        manifest.write_text(re.sub(r"minAvailable: \d", f"minAvailable: {replicas}", manifest.read_text()))

    need(2)
    node = nodes_of_shop()[0]
    with watching(kube.shop_probe()) as pages:
        process = kube.run("node", "drain", node, code=1)
        assert "disruption budget" in process.err
        assert node in nodes_of_shop()
        need(1)
        kube.run("up", "--no-verify")
        assert node not in nodes_of_shop()
        kube.run("node", "undrain", node)
    assert pages.problems == []
    assert "SchedulingDisabled" not in kube.kubectl("get", "nodes")


def test_the_node_that_created_the_cluster_is_replaced(kube: Kube) -> None:
    kube.settle()
    with watching(kube.api_probe()) as writes:
        kube.run("node", "replace", "cp1", "--yes")
    assert writes.problems == []
    assert kube.members("cp1") == CONTROL_PLANE
    assert "shop" in kube.stack.on(
        "cp1", "/usr/local/bin/kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://cp1:6443 get ns"
    )
    kube.assert_up_changes_nothing()


def test_nodes_are_added_and_removed_and_no_member_stays_behind(kube: Kube) -> None:
    with watching(kube.shop_probe()) as pages:
        kube.run("node", "remove", "worker1", "--yes")
        kube.run("node", "add", "cp4", "--like", "cp1")
        assert kube.members("cp4") == [*CONTROL_PLANE, "cp4"]
        kube.run("node", "remove", "cp1", "--yes")
    assert pages.problems == []
    assert kube.members("cp2") == ["cp2", "cp3", "cp4"]
    wait_for("the removed nodes to be gone", lambda: kube.names("nodes") == ["cp2", "cp3", "cp4", "worker2"], 30)
