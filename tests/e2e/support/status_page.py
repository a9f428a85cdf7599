"""Fetch the status page like a browser, with the client certificate that `cluster certs browser` creates."""

import ssl
import time
import urllib.request
from collections.abc import Mapping
from contextlib import AbstractContextManager
from html.parser import HTMLParser
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.hazmat.primitives.serialization.pkcs12 import load_pkcs12

from cluster_cli.commands.show.status import node_health
from cluster_cli.render.page import page_urls

from ..conftest import Stack
from .chromium import Chromium, chromium
from .command import cluster

PASSPHRASE = "only for this test"


class PageContent(HTMLParser):
    """The content of the page, with the same names as in `cluster status -o json`."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.state = ""
        self.nodes: dict[str, str] = {}
        self.holders: dict[str, list[str]] = {}
        self.backends: dict[str, list[str]] = {}
        self.writes: dict[str, list[str]] = {}
        self.alerts: set[str] = set()
        self.runs: list[tuple[str, str]] = []  # run and result
        self.problems: list[str] = []
        self._row: list[str] = []
        self._within = ""
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if tag == "body":
            self.state = attributes["data-state"]
        elif "data-node" in attributes:
            self.nodes[attributes["data-node"]] = attributes["data-state"]
        elif "data-alert" in attributes:
            self.alerts.add(attributes["data-alert"])
        elif "data-run" in attributes:
            self.runs.append((attributes["data-run"], attributes["data-result"]))
        if "data-line" in attributes:
            self._row = self.row_for(attributes["data-line"].split("/"))
        elif tag in ("dt", "section"):
            self._row = []
        if "data-problem" in attributes:
            self._within = "problem"
        elif tag == "span" and "pill" in attributes.get("class", ""):
            self._within = "pill"

    def row_for(self, path: list[str]) -> list[str]:
        """Return the list that collects the texts of a line of the page."""
        match path:
            case ["load_balancers", _, "virtual_ips", address]:
                return self.holders.setdefault(address, [])
            case ["load_balancers", balancer, backend]:
                return self.backends.setdefault(f"{balancer}/{backend}", [])
            case ["databases", name, "writes"]:
                return self.writes.setdefault(name, [])
        return []

    def handle_data(self, data: str) -> None:
        if self._within == "problem":
            self.problems.append(data)
        elif self._within == "pill" and data not in ("nobody", "not known", "not chosen yet"):
            self._row.append(data)

    def handle_endtag(self, tag: str) -> None:  # noqa: ARG002
        self._within = ""


class Browser:
    """A client with the root certificate and the certificate of a user."""

    def __init__(self, stack: Stack, folder: Path) -> None:
        passphrase_file, bundle, pem = folder / "passphrase", folder / "browser.p12", folder / "browser.pem"
        passphrase_file.write_text(PASSPHRASE)
        result = cluster("certs", "browser", "-C", stack.folder, "--passphrase-file", passphrase_file, bundle)
        assert result.code == 0, result
        assert bundle.stat().st_mode & 0o077 == 0
        pkcs12 = load_pkcs12(bundle.read_bytes(), PASSPHRASE.encode())
        assert pkcs12.key
        assert pkcs12.cert
        chain = [pkcs12.cert, *pkcs12.additional_certs]
        key = pkcs12.key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        pem.touch(0o600)
        pem.write_bytes(key + b"".join(entry.certificate.public_bytes(Encoding.PEM) for entry in chain))
        self.root = cluster("certs", "authority", "-C", stack.folder).out
        self.addresses = page_urls(stack.workspace.inventory)
        assert all(address in result.err for address in self.addresses)
        self.certificate, self.bundle = pem, bundle

    def as_chromium(self, home: Path) -> AbstractContextManager[Chromium]:
        """Return a real browser with this client's certificates. `home` is an empty directory for its profile."""
        return chromium(home, self.bundle, PASSPHRASE, self.root, self.addresses)

    def get(self, address: str = "", *, with_certificate: bool = True) -> str:
        """Return the text of the page. If `with_certificate` is false, the client presents no certificate."""
        context = ssl.create_default_context(cadata=self.root)
        if with_certificate:
            context.load_cert_chain(self.certificate)
        handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        opener = urllib.request.build_opener(*handlers)
        with opener.open(address or self.addresses[0], timeout=10) as response:
            assert response.headers["Content-Type"].startswith("text/html")
            text: str = response.read().decode()
        return text

    def content(self) -> PageContent:
        """Return the current content of the page."""
        return PageContent(self.get())

    def time_requests(self, count: int) -> list[float]:
        """Return the sorted durations of several requests."""
        durations = []
        for _ in range(count):
            start_time = time.monotonic()
            self.get()
            durations.append(time.monotonic() - start_time)
        return sorted(durations)


def used_servers(backend: Mapping[str, Any]) -> list[str]:
    """Return the servers of a backend that are up and not in reserve."""
    up = sorted(server for server, state in backend["servers"].items() if state["up"])
    return [server for server in up if server in backend["chosen"]] or up


def differences(content: PageContent, status: Mapping[str, Any]) -> list[str]:
    """Return the differences between the page and `cluster status`."""
    backends = {
        f"{balancer}/{name}": used_servers(backend)
        for balancer, row in status["load_balancers"].items()
        for name, backend in row["backends"].items()
    }
    up = {
        name: sorted(label.split()[0] for label in labels if label.endswith((" up", " ready")))
        for name, labels in content.backends.items()
    }
    compared = {
        "healthy": (content.state in ("ok", "warn"), status["healthy"]),
        "nodes": (content.nodes, {name: node_health(name, row, status) for name, row in status["nodes"].items()}),
        "holders": (
            {address: sorted(names) for address, names in content.holders.items()},
            {address: sorted(row["holders"]) for address, row in status["virtual_ips"].items()},
        ),
        "backends": (up, backends),
        "runs": (content.runs, [(row["run"], row["result"]) for row in status["runs"]]),
        "alerts": (content.alerts, {row["name"] for row in status["alerts"] if row["state"] != "silenced"}),
        "writes": (
            content.writes,
            {name: [row["primary"]] if row["writable"] else [] for name, row in status["databases"].items()},
        ),
    }
    return [
        f"{section}: page {page}, status {status}"
        for section, (page, status) in compared.items()
        if page != status
    ]
