"""Programs that run on the nodes. Roles install each with the modules that it imports, except those in `sent`."""
