"""A SAN by iSCSI: a target or an existing array, and the nodes that use its LUNs."""
