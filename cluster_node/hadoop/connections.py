"""Connect to the pages of Hadoop's servers as an administrator: over HTTPS and with Kerberos, if they use it."""

import base64
import os
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from http.client import HTTPConnection, HTTPSConnection
from typing import Any

from cluster_node.base.files import read_json

SETTINGS = "/etc/cluster/hadoop/settings.json"
ENVIRONMENT_LOCK = threading.Lock()


@cache
def kerberos() -> dict[str, Any]:
    """Return this node's settings for Kerberos; empty if Hadoop does not use it."""
    return dict(read_json(SETTINGS).get("kerberos", {})) if os.path.exists(SETTINGS) else {}


@cache
def tls_context() -> ssl.SSLContext:
    """Return the context that trusts the cluster's CA."""
    return ssl.create_default_context(cafile=kerberos()["authority"])


def connect(address: str, port: int, seconds: float) -> HTTPConnection:
    """Return a connection that opens at its first use."""
    if kerberos():
        return HTTPSConnection(address, port, timeout=seconds, context=tls_context())
    return HTTPConnection(address, port, seconds)


def as_user(name: str) -> dict[str, str]:
    """Return the parameter with which a client names itself if there is no Kerberos."""
    return {} if kerberos() else {"user.name": name}


@contextmanager
def realm_configuration() -> Iterator[None]:
    """Make the library read the realm's file. Other programs of this process must not inherit that."""
    with ENVIRONMENT_LOCK:
        before, os.environ["KRB5_CONFIG"] = os.environ.get("KRB5_CONFIG"), kerberos()["config"]
        try:
            yield
        finally:
            del os.environ["KRB5_CONFIG"]
            os.environ.update({} if before is None else {"KRB5_CONFIG": before})


def login(address: str) -> dict[str, str]:
    """Return the header with which root logs in for one request (RFC 4559). Raises OSError without a ticket."""
    if not (own := kerberos()):
        return {}
    import gssapi  # noqa: PLC0415 (only nodes with Kerberos have it)

    names = own["principal"], f"HTTP/{own['hosts'].get(address, address)}@{own['realm']}"
    client, server = (gssapi.Name(name, gssapi.NameType.kerberos_principal) for name in names)
    store = {"client_keytab": own["keytab"], "ccache": f"MEMORY:{id(own)}"}
    try:
        with realm_configuration():
            credentials = gssapi.Credentials(name=client, usage="initiate", store=store)
            token = gssapi.SecurityContext(name=server, creds=credentials, usage="initiate").step()
    except gssapi.exceptions.GSSError as error:
        raise ConnectionError(f"Kerberos gives no ticket for {names[1]}: {error}") from None
    return {"Authorization": f"Negotiate {base64.b64encode(token).decode()}"}
