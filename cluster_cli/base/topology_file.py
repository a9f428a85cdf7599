"""Define the name of the file that describes a cluster."""

FILE_NAME = "topology.yml"
