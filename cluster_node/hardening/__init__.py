"""Programs that compare a node with the hardening settings, and restart services after updates."""
