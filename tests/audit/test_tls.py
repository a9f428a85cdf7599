"""Checks the TLS protocols, ciphers and certificate chains of haproxy and nginx with the scanner sslyze."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.e2e.conftest import Stack, running_lab
from tests.e2e.support.command import cluster

SSLYZE_VERSION = "7.1.0"
TIMEOUT = 300
LAB = """\
name: audit-tls
provider: podman
network: {subnet: 10.89.69.0/24}
nodes: {lb1: {}, lb2: {}, web1: {}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: &frontends
      plain: {bind: 80, redirect: secure}
      secure: {bind: 443, backend: shop, tls: {names: [shop.example.com]}}
      strict: {bind: 8443, backend: shop, tls: {minimum: "1.3"}}
      wire: {bind: 9443, mode: tcp, backend: wire, tls: {}}
    backends: &backends
      shop: {nodes: [web1], port: 80}
      wire: {nodes: [web1], port: 80, mode: tcp}
  side: {engine: nginx, nodes: [lb2], frontends: *frontends, backends: *backends}
web: {shop: {nodes: [web1]}}
"""
ADDRESSES = {"haproxy": "10.89.69.11", "nginx": "10.89.69.12"}
INTERMEDIATE_PORTS, MODERN_PORTS = (443, 9443), (8443,)
OBSOLETE_PROTOCOLS = ("ssl_2_0", "ssl_3_0", "tls_1_0", "tls_1_1")


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = tmp_path_factory.mktemp("tls")
    with running_lab(folder, LAB) as lab:
        (folder / "root.pem").write_text(cluster("certs", "authority", "-C", folder).out)
        yield lab


@pytest.fixture(scope="module")
def sslyze() -> Path:
    """Install sslyze in a separate environment, because it limits the version of `cryptography`."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    folder = cache / "cluster" / f"sslyze-{SSLYZE_VERSION}"
    program = folder / "bin" / "sslyze"
    if not program.exists():
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True, timeout=TIMEOUT)
        argv = [folder / "bin" / "pip", "install", "--quiet", f"sslyze=={SSLYZE_VERSION}"]
        subprocess.run(argv, check=True, timeout=TIMEOUT)
    return program


def scan(sslyze: Path, stack: Stack, profile: str, address: str, port: int) -> tuple[dict[str, Any], str]:
    """Return the report about an endpoint, as data and as text."""
    report = stack.folder / f"sslyze-{address}-{port}.json"
    argv = [sslyze, f"--tls_config={profile}", "--certinfo_ca_file", stack.folder / "root.pem"]
    argv += ["--compression", "--reneg", "--heartbleed", "--json_out", report, f"{address}:{port}"]
    process = subprocess.run(argv, capture_output=True, text=True, timeout=TIMEOUT, check=False)
    verdict = (
        process.stdout[process.stdout.index("COMPLIANCE") :] if "COMPLIANCE" in process.stdout else process.stdout
    )
    (result,) = json.loads(report.read_text())["server_scan_results"]
    return result["scan_result"], verdict


@pytest.mark.parametrize("port", [*INTERMEDIATE_PORTS, *MODERN_PORTS])
@pytest.mark.parametrize("engine", ADDRESSES)
def test_no_weak_protocol_or_cipher(stack: Stack, sslyze: Path, engine: str, port: int) -> None:
    profile = "modern" if port in MODERN_PORTS else "intermediate"
    report, verdict = scan(sslyze, stack, profile, ADDRESSES[engine], port)
    ciphers = {
        version: accepted_ciphers(report, version) for version in (*OBSOLETE_PROTOCOLS, "tls_1_2", "tls_1_3")
    }
    last_line = verdict.strip().splitlines()[-1].strip()
    print(f"sslyze {SSLYZE_VERSION}, {engine} on port {port}, Mozilla {profile}: {last_line}")
    for version in ("tls_1_2", "tls_1_3"):
        print(f"  {version}: {' '.join(ciphers[version]) or 'none'}")
    assert not any(ciphers[version] for version in OBSOLETE_PROTOCOLS)
    assert ciphers["tls_1_3"]
    assert bool(ciphers["tls_1_2"]) is (port in INTERMEDIATE_PORTS)
    assert all("ECDHE" in name and ("GCM" in name or "CHACHA20" in name) for name in ciphers["tls_1_2"])
    assert not report["tls_compression"]["result"]["supports_compression"]
    assert not report["heartbleed"]["result"]["is_vulnerable_to_heartbleed"]
    if port in INTERMEDIATE_PORTS:
        assert report["session_renegotiation"]["result"]["supports_secure_renegotiation"]
    assert not report["session_renegotiation"]["result"]["is_vulnerable_to_client_renegotiation_dos"]
    assert ": OK" in verdict or "Compliant" in verdict, verdict


@pytest.mark.parametrize("engine", ADDRESSES)
def test_the_scanner_trusts_the_chain(stack: Stack, sslyze: Path, engine: str) -> None:
    report, _ = scan(sslyze, stack, "intermediate", ADDRESSES[engine], 443)
    (deployment,) = report["certificate_info"]["result"]["certificate_deployments"]
    assert deployment["received_chain_has_valid_order"]
    assert not deployment["received_chain_contains_anchor_certificate"]
    trusted_by_store = {
        Path(row["trust_store"]["path"]).name: row["was_validation_successful"]
        for row in deployment["path_validation_results"]
    }
    assert trusted_by_store["root.pem"]


def accepted_ciphers(report: dict[str, Any], version: str) -> list[str]:
    """Return the cipher suites that a server accepts in one version of the protocol."""
    rows = report[f"{version}_cipher_suites"]["result"]["accepted_cipher_suites"]
    return [row["cipher_suite"]["name"] for row in rows]
