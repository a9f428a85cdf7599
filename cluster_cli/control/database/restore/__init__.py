"""What a restore or a dump of a database does on the nodes. operations/backups drives the runs."""
