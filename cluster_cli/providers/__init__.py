"""The sources of nodes, with one folder for each."""
