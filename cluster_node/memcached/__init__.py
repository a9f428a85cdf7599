"""Manage and monitor Memcached on a node."""
