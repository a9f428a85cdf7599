"""Check the servers of this node."""

import http.client
import math
import ssl
import time
from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from http import HTTPStatus
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.api import Api
from cluster_node.kubernetes.members import Member
from cluster_node.kubernetes.pods import CONTROL_PLANE
from cluster_node.kubernetes.tools import Settings, is_control_plane

KUBELET_PORT, CONTROLLERS = 10248, {"kube-controller-manager": 10257, "kube-scheduler": 10259}
SECONDS, START_SECONDS = 3.0, 420.0
POD_LOGS = Path("/var/log/pods")
LOGS = f"see the node's {POD_LOGS}, and: cluster logs -s kubelet"


def check_port(name: str, port: int, *, tls: bool) -> None:
    """Raise RefusedError unless a server on the loopback address reports that it is healthy."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # it signs its own certificate
    connection = (
        http.client.HTTPSConnection("127.0.0.1", port, timeout=SECONDS, context=context)
        if tls
        else http.client.HTTPConnection("127.0.0.1", port, timeout=SECONDS)
    )
    try:
        connection.request("GET", "/healthz")
        if (status := connection.getresponse().status) != HTTPStatus.OK:
            raise RefusedError(f"{name} answers with the status {status}")
    except (OSError, http.client.HTTPException) as error:
        raise RefusedError(f"{name} does not answer: {error}") from error
    finally:
        connection.close()


def check(settings: Settings) -> None:
    """Raise RefusedError unless all servers of this node work."""
    check_port("kubelet", KUBELET_PORT, tls=False)
    if is_control_plane(settings):
        Member().state()
        Api.local(settings, SECONDS).call("GET", "/readyz")
        for name, port in CONTROLLERS.items():
            check_port(name, port, tls=True)


def server_logs() -> set[Path]:
    """Return the logs of the control plane. Each start of a server begins a new one."""
    return {path for name in CONTROL_PLANE for path in POD_LOGS.glob(f"kube-system_{name}-*/{name}/*.log")}


def last_words(logs: Iterable[Path]) -> str:
    """Return the last line of the newest of these logs."""
    with suppress(OSError, ValueError, IndexError):  # kubelet deletes old logs
        newest = max(logs, key=lambda path: path.stat().st_mtime)
        return newest.read_text(errors="replace").splitlines()[-1].split(" ", 3)[-1][:300]
    return LOGS


def wait(settings: Settings, seconds: float = START_SECONDS, max_starts: float = math.inf) -> None:
    """Wait until all servers of this node work. Raises RefusedError, at once if one has started too often."""
    deadline, earlier, new = time.monotonic() + seconds, server_logs(), set[Path]()
    while True:
        try:
            check(settings)
        except RefusedError as error:
            new |= (current := server_logs()) - earlier
            for name, starts in Counter(path.parent.name for path in new).items():
                if starts > max_starts:
                    own = (path for path in current if path.parent.name == name and path.stat().st_size)
                    raise RefusedError(f"{name} keeps ending: {last_words(own)}") from error
            if time.monotonic() > deadline:
                raise RefusedError(f"{error}; {LOGS}") from error
            time.sleep(1)
        else:
            return
