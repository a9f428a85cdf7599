"""Shares: directories that GlusterFS replicates, and that several machines read and write."""
