"""Set up backups of databases and files."""
