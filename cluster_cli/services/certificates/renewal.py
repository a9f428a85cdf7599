"""Build the variables with which a node renews its certificates by itself."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from cluster_cli.contract.acme import account_secret, requested_certificates
from cluster_cli.contract.peers import turn_vars
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.contract.turns import slot_count, slot_numbers, slots, time_of_day
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path

DAY, HOUR, MINUTE, SHORTEST_ROUND = 86400, 3600, 60, 20  # in seconds
# A certificate is due with a third of its lifetime left, and an alert fires with a quarter left. Each node gets at
# least one turn in between.
ROUNDS_PER_LIFETIME = 12


def renewal_vars(cluster: Cluster, node: str, roles: Sequence[Role]) -> dict[str, Any]:
    """Return when the node renews certificates, whom it asks first, and its ACME account."""
    acme = acme_vars(cluster, node)
    return {
        "certificates_unattended_seconds": cluster.topology.certificates.unattended // SECOND,
        "certificates_timer": timer(cluster, node),
        "certificates_turn": turn_vars(cluster, node, roles),
        **({"certificates_acme": acme} if acme else {}),
    }


def timer(cluster: Cluster, node: str) -> dict[str, Any]:
    """Return the node's turn as a calendar event of systemd, and the seconds from one turn to the next.

    The turn is the node's slot for updates. If certificates are too short-lived for that, the same order of turns
    repeats every hour or more often.
    """
    topology = cluster.topology
    slot, slot_of = slots(topology, cluster.services)[node], slot_numbers(topology, cluster.services)
    longest = topology.certificates.life // SECOND // ROUNDS_PER_LIFETIME
    if slot.nights * DAY <= longest:
        return {"calendar": f"*-*-* {time_of_day(topology, slot.begin)}:30", "round_seconds": slot.nights * DAY}
    seconds = next((each for each in (HOUR, MINUTE) if each <= longest), SHORTEST_ROUND)
    minute, second = divmod(seconds * slot_of[node] // slot_count(slot_of), MINUTE)
    times = {
        HOUR: f"{minute:02}:{second:02}",
        MINUTE: f"*:{second:02}",
        SHORTEST_ROUND: f"*:{second:02}/{seconds}",
    }
    return {"calendar": f"*-*-* *:{times[seconds]}", "round_seconds": seconds}


def acme_vars(cluster: Cluster, node: str) -> dict[str, Any]:
    """Return the ACME service, the node's account, and the names of each certificate; empty if it orders none."""
    topology, service = cluster.topology, cluster.topology.certificates.acme
    own = [row for row in requested_certificates(topology) if node in topology.load_balancers[row.balancer].nodes]
    if not own or not service:
        return {}
    return {
        "directory": service.directory,
        "account": account_secret(topology, own[0].balancer),
        "authority": str(resolve_path(Path(cluster.access.topology), service.authority))
        if service.authority
        else "",
        "names": {row.certificate: list(row.names) for row in own},
    }
