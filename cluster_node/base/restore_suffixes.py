"""The suffixes of what a restore keeps aside: files on their node, or backups of objects."""

PREVIOUS = ".before-restore"  # the data that a restore has replaced
UNDONE = ".restored-undone"  # the restored data, after `--undo`
