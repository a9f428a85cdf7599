"""The programs of the role `drbd`."""
