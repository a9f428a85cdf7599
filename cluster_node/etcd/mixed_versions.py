"""Keep passwords the same on all members while they run different versions of etcd.

etcd 3.5 replicates only the hash of a new password, in a field that 3.4 ignores. A member with 3.4 then stores
an empty password. Both versions understand a change that is sent to a member with 3.4.
"""

from collections.abc import Mapping
from typing import Any

from cluster_node.base.data_unit import NO_MAJORITY
from cluster_node.base.waiting import wait_for
from cluster_node.etcd.client import INVALID_ARGUMENT, ROOT, Client, EtcdError, Version

WAIT_SECONDS = 30.0
OLDER_MEMBER_IS_DOWN = (
    "a member with an older version of etcd does not answer, and would store a wrong password. "
    "Next: start that member, or replace its node"
)


def member_versions(settings: Mapping[str, Any]) -> dict[str, tuple[Version, Version]]:
    """Return for each member that responds its own version, and that of the cluster."""
    return {node: found for node in settings["addresses"] if (found := Client(settings, node).versions())}


def oldest_member(settings: Mapping[str, Any], *, of_all: bool) -> Client:
    """Return a client for a healthy member with the oldest version, preferably this node. Raises RefusedError.

    Args:
        of_all: Whether no member may be older, not even one that is down.
    """

    def find() -> Client | None:
        versions = member_versions(settings)
        for node in sorted(versions, key=lambda name: (versions[name][0], name != settings["node"])):
            own, cluster = versions[node]  # a cluster has the version of its oldest member, even if that is down
            all_respond = len(versions) == len(settings["addresses"])
            is_oldest = own == cluster or (all_respond and own == min(versions.values())[0])
            if (is_oldest or not of_all) and Client(settings, node).has_quorum():
                return Client(settings, node)
        return None

    return wait_for(find, WAIT_SECONDS, OLDER_MEMBER_IS_DOWN if of_all else NO_MAJORITY)


def log_in_as_root(member: Client) -> bool:
    """Log in, and return whether root has the right password. An old member may have stored an empty one."""
    try:
        member.log_in()
    except EtcdError as error:
        if error.code != INVALID_ARGUMENT:
            raise
        member.token = member.call("auth/authenticate", name=ROOT, password="")["token"]
        return False
    return True
