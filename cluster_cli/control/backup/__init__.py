"""Code that changes the running backup service."""
