"""Run headless Chromium with a client certificate, which is imported as `cluster certs browser` describes."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

# This policy makes Chromium select the client certificate without asking the user.
POLICY = Path("/etc/chromium/policies/managed/cluster-e2e.json")
STORE = ".pki/nssdb"  # the certificates and keys, relative to the home directory
TIMEOUT = 120
FLAGS = (
    *("--headless", "--no-sandbox", "--disable-gpu", "--no-proxy-server", "--timeout=30000"),
    # These flags turn off the features that would contact other hosts.
    *("--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"),
)


@dataclass(frozen=True)
class Chromium:
    """A browser with its own home directory, and therefore its own certificates."""

    home: Path

    def run(self, *args: str) -> str:
        """Run Chromium and return its output. Raises CalledProcessError."""
        result = subprocess.run(
            ["chromium", *FLAGS, f"--user-data-dir={self.home}/profile", *args],
            env={**os.environ, "HOME": str(self.home)},
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            check=True,
        )
        return result.stdout

    def dom(self, address: str) -> str:
        """Return the HTML of a page after its scripts have run."""
        return self.run("--dump-dom", address)

    def remove_client_certificate(self) -> None:
        """Delete all private keys, so that the browser has no certificate to present."""
        (self.home / STORE / "key4.db").unlink()

    def screenshot(self, address: str, path: Path) -> bytes:
        """Return a screenshot of the page as PNG."""
        self.run("--window-size=1280,1800", f"--screenshot={path}", address)
        return path.read_bytes()


@contextmanager
def chromium(home: Path, bundle: Path, passphrase: str, root: str, addresses: list[str]) -> Iterator[Chromium]:
    """Provide a browser that presents a client certificate to `addresses`.

    Args:
        home: An empty directory for the browser's profile.
        bundle: The PKCS #12 file with the client certificate.
        passphrase: The passphrase of `bundle`.
        root: The root certificate to trust, as PEM.
    """
    if missing := [name for name in ("chromium", "certutil", "pk12util") if not shutil.which(name)]:
        pytest.fail(f"this machine has no {', '.join(missing)}: scripts/setup browser")
    store, authority, passphrase_file = home / STORE, home / "root.pem", home / "passphrase"
    store.mkdir(parents=True)
    authority.write_text(root)
    passphrase_file.write_text(passphrase)
    database_option = ("-d", f"sql:{store}")
    for command in (
        ("certutil", "-N", *database_option, "--empty-password"),
        ("certutil", "-A", *database_option, "-n", "root", "-t", "C,,", "-i", str(authority)),
        ("pk12util", *database_option, "-i", str(bundle), "-w", str(passphrase_file)),
    ):
        subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=True)
    rules = [json.dumps({"pattern": address, "filter": {}}) for address in addresses]
    POLICY.parent.mkdir(parents=True, exist_ok=True)
    POLICY.write_text(json.dumps({"AutoSelectCertificateForUrls": rules}))
    try:
        yield Chromium(home)
    finally:
        POLICY.unlink()
