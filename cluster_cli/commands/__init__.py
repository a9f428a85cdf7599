"""Define the commands, one per file. A command loads the topology, does the work, and prints the result."""
