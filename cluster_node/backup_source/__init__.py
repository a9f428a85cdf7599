"""Send copies of this node's database to backup nodes, and restore it from a copy (role backup_source)."""
