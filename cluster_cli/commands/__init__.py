"""Define the commands, one per file. A command opens the workspace, does the work, and prints the result."""
