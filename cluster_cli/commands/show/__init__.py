"""Format and print the output of the commands."""
