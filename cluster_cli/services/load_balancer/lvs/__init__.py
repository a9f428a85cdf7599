"""The engine lvs, which balances connections in the kernel."""
