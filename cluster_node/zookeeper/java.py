"""Build the command that runs a ZooKeeper server from Debian's packages."""

from pathlib import Path

FOLDER = "/usr/share/java"
# ZooKeeper's JAR file refers to most of its dependencies itself. The remaining dependencies are listed here.
JARS = (
    "zookeeper", "netty-codec", "netty-resolver", "netty-transport-native-unix-common", "slf4j-simple",
)  # fmt: skip
MAIN_CLASS = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
LOGGER_OPTION = "-Dorg.slf4j.simpleLogger"


def server_command(configuration: str | Path, megabytes: int) -> list[str]:
    """Return the command that runs the server with a Java heap of `megabytes`."""
    return [
        "/usr/bin/java",
        f"-Xmx{megabytes}m",
        "-XX:+ExitOnOutOfMemoryError",
        f"{LOGGER_OPTION}.defaultLogLevel=warn",
        f"{LOGGER_OPTION}.log.org.apache.zookeeper.server.quorum.QuorumPeer=info",
        "-cp",
        ":".join(f"{FOLDER}/{name}.jar" for name in JARS),
        MAIN_CLASS,
        str(configuration),
    ]
