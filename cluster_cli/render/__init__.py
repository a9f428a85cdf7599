"""Compute the rules, the stages, the inventory and the status page from the declarations of all services."""
