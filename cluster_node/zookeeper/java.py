"""The command that runs a ZooKeeper server, with the packages of Debian."""

from pathlib import Path

FOLDER = "/usr/share/java"
# ZooKeeper's JAR file refers to most of its dependencies itself. The others are listed here.
ARCHIVES = (
    "zookeeper", "netty-codec", "netty-resolver", "netty-transport-native-unix-common", "slf4j-simple",
)  # fmt: skip
CLASS = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
LOG = "-Dorg.slf4j.simpleLogger"


def command(configuration: str | Path, megabytes: int) -> list[str]:
    """Return the command that runs the server with a Java heap of `megabytes`."""
    return [
        "/usr/bin/java",
        f"-Xmx{megabytes}m",
        "-XX:+ExitOnOutOfMemoryError",
        f"{LOG}.defaultLogLevel=warn",
        f"{LOG}.log.org.apache.zookeeper.server.quorum.QuorumPeer=info",
        "-cp",
        ":".join(f"{FOLDER}/{name}.jar" for name in ARCHIVES),
        CLASS,
        str(configuration),
    ]
