"""Compute the properties of Hadoop's configuration files. `*-default.xml` in Hadoop's manual explains each."""

from collections.abc import Mapping

from cluster_cli.contract.coordination import ZOOKEEPER_PORT
from cluster_cli.services.hadoop import security
from cluster_cli.services.hadoop.network import DATANODE_LOOPBACK_PORT, JOB_PORTS, PORTS
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.fields import SECOND, mebibytes
from cluster_cli.topology.hadoop import DATA, Hadoop, Yarn
from cluster_cli.topology.model import Topology
from cluster_node.hadoop.pages import JOURNAL_PORT, PAGE_PORTS
from cluster_node.hadoop.storage import JOURNAL, NAME_FOLDER

Properties = dict[str, object]
FOLDER, CLIENT_FOLDER, HOME = "/etc/cluster/hadoop", "/etc/hadoop/conf", "/opt/cluster-hadoop/current"
JARS = [
    f"{HOME}/share/hadoop/{part}{jars}"
    for part in ("common", "hdfs", "yarn", "mapreduce")
    for jars in ("/*", "/lib/*")
]
ZNODE = "/hadoop"
STATE_STORE = "org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore"
LOGIN = "@${cluster.runtime}/zookeeper-login"  # each unit has its own copy of this file
HEARTBEATS = 30 * SECOND  # a DataNode is dead after ten heartbeats and two intervals of the NameNode's check
FILES = {"yarn.scheduler.capacity.": "capacity-scheduler", "yarn.app.mapreduce.": "mapred-site"}
FILES |= {"ssl.server.": "ssl-server", "ssl.client.": "ssl-client"}
FILES |= {"dfs.": "hdfs-site", "yarn.": "yarn-site", "mapreduce.": "mapred-site", "": "core-site"}

# Hadoop's own limits would keep a client waiting for minutes for a node that has lost power.
FOR_ALL: Properties = {
    "ipc.client.connect.timeout": 2 * SECOND,
    "dfs.client.failover.max.attempts": 100,
    "dfs.client.failover.sleep.max.millis": 2 * SECOND,
    "dfs.client.socket-timeout": 15 * SECOND,
    # If no DataNode is left to replace a failed one, a write continues with two copies.
    "dfs.client.block.write.replace-datanode-on-failure.min-replication": 2,
}
FOR_CLIENTS: Properties = {"ipc.ping.interval": 5 * SECOND, "ipc.client.rpc-timeout.ms": 10 * SECOND}
FOR_SERVERS: Properties = {
    "ha.zookeeper.session-timeout.ms": 8 * SECOND,
    "ha.failover-controller.graceful-fence.connection.retries": 0,
    "ha.failover-controller.graceful-fence.rpc-timeout.ms": 3 * SECOND,
    "ha.health-monitor.rpc-timeout.ms": 20 * SECOND,
    "dfs.permissions.superusergroup": "root",
    "dfs.datanode.synconclose": True,
    "dfs.namenode.avoid.read.stale.datanode": True,
    "dfs.namenode.avoid.write.stale.datanode": True,
    "dfs.namenode.safemode.extension": 5 * SECOND,
    "dfs.namenode.decommission.interval": "5s",
    "dfs.namenode.startup.delay.block.deletion.sec": 3600,  # time to undo the restore of old metadata
    # A JournalNode that was away takes writes again only when the next segment begins.
    "dfs.ha.log-roll.period": "30s",
    "dfs.ha.tail-edits.period": "5s",
    "dfs.journalnode.sync.interval": 15 * SECOND,
    "net.topology.script.file.name": f"{FOLDER}/rack",
}
FOR_YARN: Properties = {
    "yarn.resourcemanager.connect.retry-interval.ms": 2 * SECOND,
    "yarn.nm.liveness-monitor.expiry-interval-ms": 60 * SECOND,
    "yarn.am.liveness-monitor.expiry-interval-ms": 120 * SECOND,
    "yarn.scheduler.minimum-allocation-mb": 256,
    "yarn.nodemanager.vmem-check-enabled": False,  # Java reserves far more addresses than it uses
    "yarn.nodemanager.aux-services": "mapreduce_shuffle",
    "yarn.nodemanager.local-dirs": f"{DATA}/nodemanager/local",
    "yarn.nodemanager.log-dirs": f"{DATA}/nodemanager/logs",
    "yarn.log-aggregation-enable": True,
    "yarn.scheduler.capacity.root.queues": "default",
    "yarn.scheduler.capacity.root.default.capacity": 100,
}
FOR_JOBS: Properties = {
    "mapreduce.framework.name": "yarn",
    "mapreduce.application.classpath": ",".join((CLIENT_FOLDER, *JARS)),
    "mapreduce.jvm.add-opens-as-default": True,
    "mapreduce.jobhistory.address": "${env.MAPREDUCE_HISTORY_SERVER-}",  # there is none; a file cannot say ""
    "yarn.app.mapreduce.am.staging-dir": "/user",
    "yarn.app.mapreduce.am.job.client.port-range": "{}-{}".format(*JOB_PORTS),
    "yarn.app.mapreduce.am.webapp.port-range": "{}-{}".format(*JOB_PORTS),
}


def ensemble(topology: Topology, hadoop: Hadoop) -> str:
    """Return the addresses of ZooKeeper. Hadoop sees only what is below its own znode."""
    addresses, nodes = address_texts(topology, "cluster"), topology.coordination[hadoop.coordination].nodes
    return ",".join(f"{addresses[node]}:{ZOOKEEPER_PORT}" for node in nodes) + ZNODE


def hdfs_addresses(topology: Topology, hadoop: Hadoop) -> Properties:
    """Return how clients and servers find the NameNodes."""
    name, addresses = topology.name, address_texts(topology, "cluster")
    ports = {"rpc": PORTS["namenode"][0], "http": PAGE_PORTS["namenode"]}
    return {
        "fs.defaultFS": f"hdfs://{name}",
        "dfs.nameservices": name,
        "dfs.replication": hadoop.replication,
        f"dfs.ha.namenodes.{name}": ",".join(hadoop.namenodes),
        **{
            f"dfs.namenode.{kind}-address.{name}.{node}": f"{addresses[node]}:{port}"
            for node in hadoop.namenodes
            for kind, port in ports.items()
        },
        "dfs.ha.automatic-failover.enabled": True,
        # The JournalNodes accept only one writer, so the former active NameNode needs no fencing.
        "dfs.ha.fencing.methods": "shell(/bin/true)",
        f"dfs.client.failover.proxy.provider.{name}": (
            "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"
        ),
    }


def hdfs_servers(topology: Topology, hadoop: Hadoop, node: str) -> Properties:
    """Return where the servers of HDFS on a node listen, and where they keep their data."""
    addresses = address_texts(topology, "cluster")
    own, journals = addresses[node], ";".join(f"{addresses[it]}:{JOURNAL_PORT}" for it in hadoop.journalnodes)
    return {
        "ha.zookeeper.quorum": ensemble(topology, hadoop),
        "ha.zookeeper.auth": LOGIN,
        "ha.zookeeper.acl": "auth::rwcda",
        "dfs.hosts": f"{FOLDER}/datanodes",
        "dfs.hosts.exclude": f"{FOLDER}/decommissioned",
        "dfs.namenode.name.dir": f"file://{NAME_FOLDER}",
        "dfs.namenode.shared.edits.dir": f"qjournal://{journals}/{topology.name}",
        "dfs.namenode.heartbeat.recheck-interval": (hadoop.dead_after - HEARTBEATS) // 2,
        "dfs.journalnode.edits.dir": str(JOURNAL),
        "dfs.journalnode.enable.sync.format": True,  # a new JournalNode copies the others
        "dfs.journalnode.rpc-address": f"{own}:{JOURNAL_PORT}",
        "dfs.journalnode.http-address": f"{own}:{PAGE_PORTS['journalnode']}",
        "dfs.datanode.data.dir": ",".join(f"file://{folder}" for folder in hadoop.directories),
        "dfs.datanode.hostname": node,
        "dfs.datanode.address": f"{own}:{PORTS['datanode'][0]}",
        "dfs.datanode.ipc.address": f"{own}:{PORTS['datanode'][1]}",
        "dfs.datanode.http.address": f"{own}:{PAGE_PORTS['datanode']}",
        "dfs.datanode.http.internal-proxy.port": DATANODE_LOOPBACK_PORT,
    }


def yarn_addresses(topology: Topology, yarn: Yarn) -> Properties:
    """Return how clients and servers find the ResourceManagers."""
    addresses = address_texts(topology, "cluster")
    return {
        "yarn.resourcemanager.cluster-id": topology.name,
        "yarn.resourcemanager.ha.enabled": True,
        "yarn.resourcemanager.ha.rm-ids": ",".join(yarn.resourcemanagers),
        **{f"yarn.resourcemanager.hostname.{node}": addresses[node] for node in yarn.resourcemanagers},
        **{
            f"yarn.resourcemanager.webapp.address.{node}": f"{addresses[node]}:{PAGE_PORTS['resourcemanager']}"
            for node in yarn.resourcemanagers
        },
    }


def yarn_servers(topology: Topology, hadoop: Hadoop, node: str) -> Properties:
    """Return where the servers of YARN on a node listen, and where they keep the state of jobs."""
    own = address_texts(topology, "cluster")[node]
    return {
        "yarn.resourcemanager.zk-address": ensemble(topology, hadoop),
        "yarn.resourcemanager.zk-auth": LOGIN,
        "yarn.resourcemanager.zk-acl": "auth::rwcda",
        "yarn.resourcemanager.recovery.enabled": True,
        "yarn.resourcemanager.store.class": STATE_STORE,
        "yarn.nodemanager.hostname": own,
        "yarn.nodemanager.address": f"{own}:{PORTS['nodemanager'][1]}",
    }


def yarn_sizes(yarn: Yarn) -> Properties:
    """Return what a NodeManager offers. -1 makes it look at the machine."""
    return {
        "yarn.nodemanager.resource.detect-hardware-capabilities": True,
        "yarn.nodemanager.resource.count-logical-processors-as-cores": True,
        "yarn.nodemanager.resource.memory-mb": mebibytes(yarn.memory) if yarn.memory else -1,
        "yarn.nodemanager.resource.cpu-vcores": yarn.cores or -1,
    }


def fixed_properties(topology: Topology, hadoop: Hadoop, node: str) -> Properties:
    """Return the properties of a node's servers that follow from the topology. `settings` cannot change them."""
    hdfs = hdfs_addresses(topology, hadoop) | hdfs_servers(topology, hadoop, node)
    if not (yarn := hadoop.yarn):
        return hdfs
    return hdfs | yarn_addresses(topology, yarn) | yarn_servers(topology, hadoop, node) | yarn_sizes(yarn)


def server_files(topology: Topology, hadoop: Hadoop, node: str) -> dict[str, dict[str, str]]:
    """Return the configuration of a node's servers."""
    defaults = FOR_ALL | FOR_SERVERS | (FOR_YARN if hadoop.yarn else {})
    fixed = fixed_properties(topology, hadoop, node)
    if hadoop.kerberos.enabled:
        defaults |= security.defaults(topology, hadoop)
        fixed |= security.for_all(topology, hadoop) | security.for_servers(topology, hadoop, node)
    return by_file(defaults | dict(hadoop.settings) | fixed)


def client_files(topology: Topology, hadoop: Hadoop) -> dict[str, dict[str, str]]:
    """Return the configuration of commands and jobs."""
    yarn = FOR_YARN | FOR_JOBS | yarn_addresses(topology, hadoop.yarn) if hadoop.yarn else {}
    defaults, fixed = FOR_ALL | FOR_CLIENTS | yarn, hdfs_addresses(topology, hadoop)
    if hadoop.kerberos.enabled:
        defaults |= security.defaults(topology, hadoop)
        fixed |= security.for_all(topology, hadoop)
    return by_file(defaults | dict(hadoop.settings) | fixed)


def by_file(properties: Mapping[str, object]) -> dict[str, dict[str, str]]:
    """Return the values as text, by the name of the file that has them."""
    files: dict[str, dict[str, str]] = {name: {} for name in FILES.values()}
    for name, value in properties.items():
        file = next(file for prefix, file in FILES.items() if name.startswith(prefix))
        files[file][name] = str(value).lower() if isinstance(value, bool) else str(value)
    return files
