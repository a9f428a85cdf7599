"""Upgrade or replace nodes one at a time, while the other nodes continue to serve clients."""
