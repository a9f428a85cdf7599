"""Determine the current health of a cluster by querying its running services."""
