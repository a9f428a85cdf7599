"""Manage shares (shared file systems) on GlusterFS.

A share is a replicated GlusterFS volume. Each of its nodes stores one "brick": that node's part of the volume.
"""
