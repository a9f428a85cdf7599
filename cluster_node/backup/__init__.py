"""Back up databases, files and the cluster's own files to a restic repository (role backup).

For a database, a "copy" is a full or incremental backup of its data files. Its binary logs are backed up
separately.
"""
