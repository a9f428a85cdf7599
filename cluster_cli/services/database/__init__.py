"""Run the databases and their standbys."""
