"""The program of the role `mounts`."""
