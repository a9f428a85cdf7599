"""DRBD under a group of Pacemaker: two nodes with a replicated file system."""
