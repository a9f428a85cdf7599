"""Read the pages on which Hadoop's servers report their state as JSON."""

import json
import socket
from collections.abc import Mapping
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPException
from typing import Any
from urllib.parse import urlencode

from cluster_node.hadoop.connections import as_user, connect, login

Settings = Mapping[str, Any]
Page = dict[str, Any]
HDFS = "/usr/local/bin/hdfs"
PAGE_PORTS = {
    "namenode": 9870,
    "journalnode": 8480,
    "datanode": 9864,
    "resourcemanager": 8088,
    "nodemanager": 8042,
}
JOURNAL_PORT = 8485
CONNECT_SECONDS, REPLY_SECONDS = 1.0, 8.0


def read_page(address: str, server: str, path: str, method: str = "GET") -> Page:
    """Return a server's answer; empty if it gives none, or an error."""
    try:
        with closing(connect(address, PAGE_PORTS[server], REPLY_SECONDS)) as connection:
            socket.create_connection(
                (address, PAGE_PORTS[server]), CONNECT_SECONDS
            ).close()  # a dead node fails fast
            connection.request(method, path, headers={"Accept": "application/json", **login(address)})
            reply = connection.getresponse()
            return dict(json.load(reply)) if reply.status == HTTPStatus.OK else {}
    except (OSError, HTTPException, ValueError):
        return {}


def read_bean(address: str, server: str, name: str) -> Page:
    """Return a group of a server's values (JMX); empty if it does not have them yet."""
    beans = read_page(address, server, f"/jmx?qry=Hadoop:name={name},*").get("beans")
    return dict(beans[0]) if beans else {}


def ha_state(address: str, server: str) -> str | None:
    """Return "active", "standby" or another state of a NameNode or ResourceManager; None if it does not answer."""
    if server == "namenode":
        return read_bean(address, server, "NameNodeStatus").get("State")
    return (
        read_page(address, server, "/ws/v1/cluster/info").get("clusterInfo", {}).get("haState", "").lower() or None
    )


def active_address(settings: Settings, server: str) -> str:
    """Return the address of the active NameNode or ResourceManager; empty if none answers."""
    return next((it for it in settings["nodes"][server].values() if ha_state(it, server) == "active"), "")


def web_hdfs(address: str, path: str, query: str, method: str = "GET") -> Page:
    """Return the active NameNode's answer to a request of the superuser; empty if it fails."""
    return read_page(address, "namenode", f"/webhdfs/v1{path}?{query}&{urlencode(as_user('hdfs'))}", method)
