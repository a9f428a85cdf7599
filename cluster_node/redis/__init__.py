"""Manage Redis or Valkey, and Sentinel, on a node."""
