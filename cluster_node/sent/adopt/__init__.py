"""Programs that read the configuration of a machine for `cluster adopt`."""
