"""Carry out commands on runners: machines near the nodes, on which Receptor accepts signed work."""
