"""Commands for file shares with two sites."""
