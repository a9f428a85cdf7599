"""Declare the passwords of Redis and Valkey accounts."""

from collections.abc import Iterator

from cluster_cli.base.keys import password
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.caches import CHECK_ACCOUNT, CLUSTER_ACCOUNT, cache_account
from cluster_cli.topology.model import Topology


def password_names(topology: Topology) -> Iterator[str]:
    """Yield the secret names of all account passwords."""
    for name, cache in redis_caches(topology).items():
        for account in (CLUSTER_ACCOUNT, CHECK_ACCOUNT, *cache.accounts):
            yield cache_account(name, account)


SECRETS = (
    SecretDeclaration(
        cache_account("<cache>", "<account>"),
        "the password of account <account> in cache <cache>",
        password,
        password_names,
        ("caches", "load_balancer"),
    ),
)
