"""Programs for the nodes that run OpenSearch."""
