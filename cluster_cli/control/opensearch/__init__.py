"""Fetch OpenSearch."""
