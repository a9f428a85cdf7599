"""The programs of the role `web`."""
