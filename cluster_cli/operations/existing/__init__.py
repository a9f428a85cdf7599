"""Handle databases and services that already existed before `cluster` set up the machines."""
