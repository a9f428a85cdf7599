"""Read the JSON pages of Spark's servers."""

import json
import ssl
from collections.abc import Mapping
from contextlib import closing
from http.client import HTTPException, HTTPSConnection
from typing import Any

SETTINGS = "/etc/cluster/spark/settings.json"
PAGE_PORTS = {"master": 7080, "worker": 7081, "history": 18080}  # they redirect to HTTPS
TLS_OFFSET = 400  # Spark serves HTTPS at the port plus this number
PATHS = {"master": "/json/", "worker": "/json/", "history": "/api/v1/version"}
Settings = Mapping[str, Any]


def read_page(settings: Settings, server: str, address: str = "", seconds: float = 4.0) -> dict[str, Any]:
    """Return the page of a server, by default on this node; an empty one if the server does not answer."""
    context = ssl.create_default_context(cafile=settings["authority"])
    context.load_cert_chain(f"{settings['certificate']}/cert.pem", f"{settings['certificate']}/key.pem")
    port = PAGE_PORTS[server] + TLS_OFFSET
    try:
        with closing(
            HTTPSConnection(address or settings["address"], port, timeout=seconds, context=context)
        ) as link:
            link.request("GET", PATHS[server])
            reply = link.getresponse()
            return dict(json.load(reply)) if reply.status == 200 else {}
    except (OSError, HTTPException, ValueError):
        return {}


def active_page(settings: Settings) -> dict[str, Any]:
    """Return the page of the active master; an empty one if there is none."""
    pages = (read_page(settings, "master", address) for address in settings["masters"])
    return next((page for page in pages if page.get("status") == "ALIVE"), {})
