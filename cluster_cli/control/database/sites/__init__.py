"""Commands for databases with two sites."""
