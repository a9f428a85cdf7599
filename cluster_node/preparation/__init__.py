"""Programs that prepare a new node for the role base. They are piped to `python3 -`."""
