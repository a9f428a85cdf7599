"""The program that makes keepalived release a node's virtual IPs if the node cannot serve its clients."""
