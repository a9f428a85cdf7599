"""Handle shares that have two sites. One node of the passive site copies the files with rsync, in a loop."""
