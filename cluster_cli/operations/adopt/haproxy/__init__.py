"""Convert haproxy's configuration to topology fields."""
