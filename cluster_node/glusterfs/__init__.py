"""Manage shares on GlusterFS. A share is a replicated volume, and a "copy" of a share is one of its bricks."""
