"""The program that makes keepalived give up the virtual IPs of a node that cannot serve its clients."""
