"""Commands for the mode `replication`, which has one primary and replicas that an operator can promote."""
