"""The commands and faults of Pacemaker."""
