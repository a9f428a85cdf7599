"""Generate the load balancer frontends and backends for caches."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.contract.frontends import REJECT_ABANDONED, ServiceFrontend
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.caches import CHECK_ACCOUNT, Cache
from cluster_cli.topology.model import Topology

PASSWORDS_FILE = "/etc/haproxy/passwords"  # the role `haproxy` writes one password for each cache to this file
# The health check logs in over TLS and asks the server for its role. Only the primary passes the check. The value
# of `min-recv` is the length of a replica's reply.
CHECK_TEMPLATE = f"""\
option tcp-check
tcp-check connect default
tcp-check send-lf "AUTH {CHECK_ACCOUNT} %[str({{name}}),map({PASSWORDS_FILE})]\\r\\n"
tcp-check expect string +OK
tcp-check send "ROLE\\r\\n"
tcp-check expect min-recv 15 string master
"""
# This additional check rejects a primary with no replicas. Such a server is a former primary: another node took
# over while it was disconnected. It still reports itself as the primary, but it refuses writes.
REPLICAS_CHECK = "tcp-check expect min-recv 15 ! string *0\n"
CHECK_SETTINGS = {"type": "tcp", "interval": "1s", "timeout": "900ms", "fall": 2, "rise": 1}
IDLE_TIMEOUT = "8h"


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the frontend of each cache behind a load balancer."""
    for name, cache in redis_caches(topology).items():
        for balancer in cache.balancers:
            field = ("through",) if balancer == cache.through else ("second_site", "through")
            yield ServiceFrontend(
                balancer=balancer,
                through=("caches", name, *field),
                port_field=("caches", name, "port"),
                bind=cache.service_port,
                backend=f"{name}-cache",
                servers=backend(name, cache),
            )


def backend(name: str, cache: Cache) -> Backend:
    """Return the backend of a cache. All connections go to the primary."""
    check = CHECK_TEMPLATE.format(name=name) + (REPLICAS_CHECK if cache.min_replicas_to_write else "")
    return Backend.model_validate(
        {
            "servers": {node: {"node": node, "options": check_options(node)} for node in cache.nodes},
            "port": cache.service_port,
            "mode": "tcp",
            "one_at_a_time": True,
            "check": CHECK_SETTINGS,
            "stream_timeout": IDLE_TIMEOUT,
            "config": REJECT_ABANDONED + check,
        }
    )


def check_options(node: str) -> str:
    """Return the server options for health checks over TLS. Client connections are forwarded unchanged."""
    return f"check-ssl verify required ca-file {CA_FILE} verifyhost {node}"
