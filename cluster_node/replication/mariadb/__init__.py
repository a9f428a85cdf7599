"""The parts of replication that are specific to MariaDB."""
