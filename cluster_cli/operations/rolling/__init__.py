"""Change the nodes of a running cluster: add, drain, remove, replace and upgrade them."""
