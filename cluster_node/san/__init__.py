"""The programs of the roles `san` and `san_target`."""
