"""GTID positions of MySQL, and code that programs use for both MySQL and MariaDB."""
