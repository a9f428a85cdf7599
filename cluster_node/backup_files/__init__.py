"""Send files of this node to backup nodes, and restore them from a backup (role backup_files)."""
