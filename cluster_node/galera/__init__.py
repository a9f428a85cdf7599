"""Programs for a member of a Galera group."""
