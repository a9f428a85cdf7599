"""Advise how to move the data of a server that is in use."""

from collections.abc import Collection

GENERAL = "If it has data, copy them first"
# The key is the beginning of a unit's, program's or package's name. The first match applies.
ADVICE = {
    "redis-sentinel": "Its clients must ask the cluster's Sentinels instead",
    "valkey-sentinel": "Its clients must ask the cluster's Sentinels instead",
    "redis": "To move its keys, save them first with `redis-cli --rdb FILE`, and copy them to the new cache",
    "valkey": "To move its keys, save them first with `valkey-cli --rdb FILE`, and copy them to the new cache",
    "memcached": "Its items are only in memory, and cannot be moved",
    "etcd": "To move its keys, save them first with `etcdctl snapshot save FILE`, and copy them to the new etcd",
    "zookeeper": "To move its znodes, save its `dataDir` first, and copy the znodes with a client",
    "gluster": "To move its files, copy them from a mounted volume first, and later to the new share",
    "nfs": "To move its files, copy them from the exported directories to the new share",
    "rpcbind": "NFS version 3 needs it, also for mounts",
    "prometheus-alertmanager": "To move its silences, save them first with `amtool silence query -o json`",
    "prometheus-": "Another Prometheus that scrapes it needs the cluster's address and certificates",
    "prometheus": "To keep its history, copy its data directory first, usually /var/lib/prometheus",
    "grafana": "To move its dashboards, export them first, or copy /var/lib/grafana",
}


def data_advice(names: Collection[str]) -> str:
    """Return a sentence to append to other advice, for a server that has these names."""
    known = (text for start, text in ADVICE.items() if any(name.startswith(start) for name in names))
    return f". {next(known, GENERAL)}"
