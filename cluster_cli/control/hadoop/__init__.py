"""Fetch Hadoop."""
