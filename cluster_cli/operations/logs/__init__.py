"""Read the logs of all nodes, from a log receiver or from the nodes' journals."""
