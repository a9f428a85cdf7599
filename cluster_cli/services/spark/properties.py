"""Compute Spark's properties. The role adds the secret. See "Configuration" and "Security" in Spark's manual."""

from collections.abc import Mapping

from cluster_cli.contract.coordination import ZOOKEEPER_PORT
from cluster_cli.services.spark import network
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.spark import Spark

SILENT_SECONDS = 30  # a new master waits so long for silent workers and drivers, and then ends those drivers' jobs
DATA = "/var/lib/cluster-spark"
ZNODE = "/spark"
# Properties on which the firewall, the checks or the security depend, by their beginning.
RESERVED = (
    *("spark.authenticate", "spark.network.crypto.enabled", "spark.network.crypto.saslFallback"),
    *("spark.master.rest.", "spark.deploy.recoveryMode", "spark.deploy.zookeeper.", "spark.ssl."),
    *("spark.port.maxRetries", "spark.driver.port", "spark.blockManager.port", "spark.ui.port"),
    *("spark.history.ui.port", "spark.eventLog.dir", "spark.history.fs.logDirectory", "spark.shuffle.service."),
)
COMMON: Mapping[str, object] = {
    "spark.authenticate": True,
    "spark.network.crypto.enabled": True,
    "spark.network.crypto.saslFallback": False,
    # The defaults are an older key exchange, and a cipher that does not detect changed messages.
    "spark.network.crypto.authEngineVersion": 2,
    "spark.network.crypto.cipher": "AES/GCM/NoPadding",
    "spark.master.rest.enabled": False,  # it would run anybody's programs without the secret
    "spark.ui.killEnabled": False,  # the pages do not tell their readers apart
    "spark.decommission.enabled": True,
}


def event_folder(spark: Spark) -> str:
    """Return the directory with the event logs."""
    return spark.history.directory or f"{DATA}/events"


def job_properties(topology: Topology, spark: Spark) -> dict[str, str]:
    """Return the content of spark-defaults.conf."""
    addresses = address_texts(topology, "cluster")
    own = {
        "spark.master": "spark://" + ",".join(f"{addresses[n]}:{network.MASTER_PORT}" for n in spark.masters),
        "spark.driver.port": network.DRIVER_PORT + network.offset(topology, spark),
        "spark.blockManager.port": network.BLOCK_PORT + network.offset(topology, spark),
        "spark.ui.enabled": False,  # each account of the node could read it; the history server shows running jobs
        "spark.ui.port": network.DRIVER_PAGE_PORT,
        "spark.port.maxRetries": network.RANGE_SIZE - 1,
        "spark.network.timeout": "60s",  # after which the tasks of a silent executor run elsewhere
        "spark.storage.decommission.enabled": True,  # a worker that stops hands its blocks to the others
        "spark.eventLog.enabled": True,
        "spark.eventLog.dir": f"file://{event_folder(spark)}",
    }
    return as_texts({**COMMON, **own, **spark.job_settings})


def server_properties(topology: Topology, spark: Spark) -> dict[str, str]:
    """Return the properties of masters, workers and history servers."""
    own = {
        "spark.port.maxRetries": 0,
        "spark.ssl.enabled": True,
        "spark.ssl.protocol": "TLSv1.3",
        "spark.ssl.needClientAuth": True,
        "spark.worker.timeout": SILENT_SECONDS,
        "spark.worker.cleanup.enabled": True,
        "spark.history.fs.logDirectory": f"file://{event_folder(spark)}",
        "spark.history.fs.cleaner.enabled": True,
        "spark.history.fs.cleaner.maxAge": f"{spark.history.keep // SECOND}s",
    }
    return as_texts({**COMMON, **own, **recovery_properties(topology, spark), **spark.server_settings})


def recovery_properties(topology: Topology, spark: Spark) -> dict[str, object]:
    """Return where the active master keeps its state for its successor."""
    if not spark.coordination:
        folder = f"{DATA}/master"
        return {"spark.deploy.recoveryMode": "FILESYSTEM", "spark.deploy.recoveryDirectory": folder}
    addresses = address_texts(topology, "cluster")
    servers = (f"{addresses[node]}:{ZOOKEEPER_PORT}" for node in topology.coordination[spark.coordination].nodes)
    return {
        "spark.deploy.recoveryMode": "ZOOKEEPER",
        "spark.deploy.zookeeper.url": ",".join(servers),
        "spark.deploy.zookeeper.dir": ZNODE,
    }


def as_texts(properties: Mapping[str, object]) -> dict[str, str]:
    """Return the values as a properties file of Java has them."""
    return {
        name: str(value).lower() if isinstance(value, bool) else str(value).replace("\\", "\\\\")
        for name, value in properties.items()
    }
