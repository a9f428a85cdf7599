"""Programs that are not installed. The control machine sends their source over SSH when it needs them."""
