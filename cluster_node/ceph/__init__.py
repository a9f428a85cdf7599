"""Set up, maintain and look at Ceph with its own commands."""
