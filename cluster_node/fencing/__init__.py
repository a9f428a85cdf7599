"""The programs of the role `fencing`."""
