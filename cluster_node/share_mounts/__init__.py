"""Check and maintain the mounts of shares on a node."""
