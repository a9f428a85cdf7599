"""Handle MySQL's GTID sets and replication state. Some modules here serve both MySQL and MariaDB."""
