"""Programs that prepare a new node for the role base. Python reads them from standard input."""
