"""OpenSearch, which has the index of the logs."""
