"""The directories in which HDFS keeps its metadata."""

from pathlib import Path

METADATA = Path("/var/lib/cluster-hadoop/metadata")  # a restore replaces it as a whole
NAME_FOLDER, JOURNAL = METADATA / "name", METADATA / "journal"
