"""The service's own files in a share, relative to its top directory. They are not copied to the other site."""

OWN = ".cluster-site"
LOCK = "lock"  # in OWN; held by the node that changes the files or the mark
PARTIAL = f"{OWN}/partial"  # files that are still arriving
SAVED = f"{OWN}/saved"  # has a directory for each time that files of this site were replaced
