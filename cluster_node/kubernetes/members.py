"""Ask the members of the cluster's etcd, and remove those that are gone."""

import http.client
import ssl
from collections.abc import Collection
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

from cluster_node.base.errors import RefusedError
from cluster_node.etcd.client import Client, EtcdError
from cluster_node.kubernetes.tools import ETCD_PORT, PKI, Settings
from cluster_node.kubernetes.waiting import retry

CERTIFICATE, KEY = PKI / "etcd/healthcheck-client.crt", PKI / "etcd/healthcheck-client.key"
AUTHORITY = PKI / "etcd/ca.crt"
SECONDS, ELECTION_SECONDS = 3.0, 180.0
NO_MAJORITY = (
    "etcd has no majority; start the control plane's other nodes, "
    "or if their data is lost: cluster restore kubernetes --to cluster"
)


class Member(Client):
    """A client of the member at an address."""

    def __init__(self, address: str = "127.0.0.1") -> None:
        super().__init__({}, address)

    def connection(self, seconds: float) -> http.client.HTTPConnection:
        try:
            context = ssl.create_default_context(cafile=AUTHORITY)
            context.load_cert_chain(CERTIFICATE, KEY)
        except OSError as error:
            raise EtcdError(f"this node has no credentials for etcd: {error}") from error
        return http.client.HTTPSConnection(self.node, ETCD_PORT, timeout=seconds, context=context)

    def state(self) -> dict[str, Any]:
        """Return the member's state and version. Raises EtcdError if it cannot read with a majority."""
        self.call("kv/range", SECONDS, key="AA==")
        status = self.call("maintenance/status", SECONDS)
        is_leader = status.get("leader") == status["header"]["member_id"]
        state = "full" if "NOSPACE" in str(status.get("errors")) else "leader" if is_leader else "follower"
        return {"state": state, "version": status["version"]}

    def members(self) -> dict[str, dict[str, Any]]:
        """Return all members by address."""
        rows = self.call("cluster/member/list", SECONDS)["members"]
        return {str(urlsplit(row["peerURLs"][0]).hostname): row for row in rows}


def working_member(settings: Settings) -> Member:
    """Return a member that has a majority. Raises RefusedError."""
    for node in settings["control_plane"]:
        with suppress(EtcdError):
            (member := Member(settings["nodes"][node]["address"])).state()
            return member
    raise RefusedError(NO_MAJORITY)


def remove_others(settings: Settings, kept: Collection[str]) -> tuple[list[str], list[str]]:
    """Remove the members of all nodes but these. Return the removed members, and the nodes that are members."""
    names = {settings["nodes"][node]["address"]: node for node in kept}
    patience = 0.0 if settings["dry"] else ELECTION_SECONDS
    members = retry(lambda: working_member(settings).members(), patience)
    stale = {address: row for address, row in members.items() if address not in names}
    if len(stale) == len(members):
        raise RefusedError(f"no node has the address of a member of etcd: {', '.join(members)}")

    def remove(address: str) -> None:  # etcd refuses while that would endanger the majority
        if row := (member := working_member(settings)).members().get(address):
            member.call("cluster/member/remove", ID=row["ID"])

    for address in () if settings["dry"] else stale:
        retry(lambda address=address: remove(address), patience)  # type: ignore[misc]
    removed = [row.get("name") or address for address, row in stale.items()]
    return removed, [node for address, node in names.items() if address in members]


def versions_of_all() -> list[str]:
    """Return the versions of all members. Raises RefusedError unless each works, so that one may be stopped."""
    try:
        return [Member(address).state()["version"] for address in Member().members()]
    except EtcdError as error:
        raise RefusedError(f"the control plane must be complete before a node changes; {error}") from error
