"""Send this node's files to backup nodes, and restore them from a backup (role backup_files)."""
