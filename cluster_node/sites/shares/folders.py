"""Name the files that cluster-sites.service stores in a share. These files are not copied to the other site.

The paths are relative to the share's top directory.
"""

SERVICE_FOLDER = ".cluster-site"
LOCK_FILE = "lock"  # a file in SERVICE_FOLDER; a node locks it while it changes the share
PARTIAL_FOLDER = f"{SERVICE_FOLDER}/partial"  # files that are still arriving
# Each rsync run that backs up this site's files before replacing them gets a new subdirectory of SAVED_FOLDER.
SAVED_FOLDER = f"{SERVICE_FOLDER}/saved"
