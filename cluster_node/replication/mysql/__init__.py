"""The parts of replication that are specific to MySQL."""
