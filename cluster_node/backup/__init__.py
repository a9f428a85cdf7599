"""Back up databases, files on nodes and the control machine's files to a restic repository (role backup).

A "copy" of a database is a full or incremental backup of its data files. The database's binary logs are backed up
separately.
"""
