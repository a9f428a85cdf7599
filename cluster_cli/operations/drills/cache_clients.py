"""Build the settings of the test clients that use the caches during a drill."""

from collections.abc import Iterator

from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.operations.drills.web_clients import root_certificate
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.caches.status import client_addresses
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import CLUSTER_ACCOUNT, cache_account


def cache_clients(workspace: Workspace) -> Iterator[ClientSettings]:
    """Yield the settings of a test client for each replicated cache.

    The keys that the clients write expire by themselves, so they need no cleanup if the drill is killed.
    """
    topology, node_addresses = workspace.topology, address_texts(workspace.topology, "cluster")
    store = Secrets.open(workspace.paths.secrets, topology.name)
    for name, cache in redis_caches(topology).items():
        balancer_addresses = [address.rpartition(":")[0] for address in client_addresses(topology, cache).values()]
        yield {
            "name": f"cache {name}",
            "addresses": balancer_addresses or [node_addresses[node] for node in cache.nodes],
            "port": cache.service_port,
            "user": CLUSTER_ACCOUNT,
            "passwords": [store.get(cache_account(name, CLUSTER_ACCOUNT))],
            "root_certificate": root_certificate(workspace),
            "replicas": cache.min_replicas_to_write,
        }
