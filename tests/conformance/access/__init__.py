"""The steps that show who can get in: as a stranger, on the wire, and with an account that was removed."""
