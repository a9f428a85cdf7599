"""Programs for the nodes of Hadoop."""
