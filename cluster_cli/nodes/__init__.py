"""Access nodes through SSH: make the first connection, run queries, and lock the nodes for a run."""
