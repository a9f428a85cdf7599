"""Compare MariaDB's GTID positions, read the state of its replicas, and receive and prepare copies of its data."""
