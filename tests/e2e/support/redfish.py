"""Run OpenStack's Redfish emulator, sushy-tools, with its fake driver. Its one machine exists only in memory."""

import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .command import wait_for
from .platform_tools import cached

VERSION = "2.2.0"
SYSTEM = {"uuid": "27946b59-9e44-4fa7-8e91-f3527a1ef094", "name": "fake", "power_state": "On", "nics": []}
HASH = "import bcrypt, sys; print(bcrypt.hashpw(sys.stdin.buffer.read(), bcrypt.gensalt(4)).decode())"


def install(folder: Path) -> None:
    subprocess.run([sys.executable, "-m", "venv", folder], check=True)
    subprocess.run([folder / "bin/pip", "install", "--quiet", f"sushy-tools=={VERSION}"], check=True)


def listens(address: str, port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex((address, port)) == 0


@contextmanager
def redfish_emulator(folder: Path, address: str, port: int, user: str, password: str) -> Iterator[None]:
    """Serve Redfish over TLS, at an address of this machine, to one user."""
    programs = cached(f"sushy-tools-{VERSION}", install) / "bin"
    with socket.socket() as probe:
        probe.bind((address, 0))  # fails unless the address is this machine's
    digest = subprocess.run([programs / "python", "-c", HASH], input=password, capture_output=True, text=True)
    (folder / "users").write_text(f"{user}:{digest.stdout}")
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=redfish"]
    subprocess.run([*request, "-keyout", "key", "-out", "cert"], cwd=folder, check=True, capture_output=True)
    settings = {
        **{"LISTEN_IP": address, "LISTEN_PORT": port, "FAKE_DRIVER": True, "FAKE_SYSTEMS": [SYSTEM]},
        **{"SSL_CERT": "cert", "SSL_KEY": "key", "AUTH_FILE": "users", "STATE_DIR": str(folder / "state")},
    }
    (folder / "settings").write_text("".join(f"SUSHY_EMULATOR_{k} = {v!r}\n" for k, v in settings.items()))
    argv = [programs / "sushy-emulator", "--config", folder / "settings"]
    with (folder / "log").open("w") as log, subprocess.Popen(argv, cwd=folder, stdout=log, stderr=log) as server:
        try:
            wait_for("the Redfish emulator", lambda: listens(address, port), 120)
            yield
        finally:
            server.terminate()
