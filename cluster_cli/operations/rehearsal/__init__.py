"""Try a change on a lab twin of a cluster: `cluster rehearse`."""
