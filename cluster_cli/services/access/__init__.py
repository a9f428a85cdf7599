"""Set up accounts for operators, who can log in to the nodes and restart services."""
