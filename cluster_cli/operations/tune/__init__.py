"""Propose changes of the topology from measurements, and try them: `cluster tune`."""
