"""Code that changes the running logs service."""
