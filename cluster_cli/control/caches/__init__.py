"""Commands that move the primary of a cache."""
