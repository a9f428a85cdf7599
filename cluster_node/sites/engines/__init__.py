"""Inspect and control this node's server. There is one class for each combination of engine and mode."""
