"""Manage the lock that a run holds on every node that it may change (docs/adr/0049)."""
