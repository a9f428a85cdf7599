"""Set up the operating system of every node."""
