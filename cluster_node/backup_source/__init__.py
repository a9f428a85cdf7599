"""Send backups of this node's database to backup nodes, and restore the database (role backup_source)."""
