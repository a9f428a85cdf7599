"""Manage shares on GlusterFS. A share is a replicated volume, and each of its nodes stores one brick."""
