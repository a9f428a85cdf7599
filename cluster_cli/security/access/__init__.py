"""Issue and revoke SSH certificates."""
