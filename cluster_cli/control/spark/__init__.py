"""Fetch Spark."""
