"""Finish an interrupted package installation.

Usage: python3 - PACKAGES [renew]

With `renew`, the program also downloads the package index again, and checks that PACKAGES (a JSON list of names)
can be installed. It prints a line for each change. If the repair fails, it exits with code 1 and a message.
"""

import json
import sys

from cluster_node import packages


def main() -> None:
    """Repair the packages."""
    names, renew = json.loads(sys.argv[1]), sys.argv[2:] == ["renew"]
    try:
        index_error = packages.renew_index() if renew else ""
        if renew and not index_error:
            print("downloaded the package index again")
        for change in packages.repair():
            print(change)
        if renew:
            packages.check_installable(names, index_error)
    except packages.PackageError as error:
        sys.exit(str(error))
