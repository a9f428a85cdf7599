"""Query the package database. The action plugin `packages` and its module both use this."""

QUERY = ("dpkg-query", "--show", "--showformat=${Package} ${Version} ${db:Status-Status}\\n")


def parse_versions(listing, status="installed"):
    """Return the version of each package that has this status in the output of QUERY."""
    rows = (line.split() for line in listing.splitlines())
    return {row[0]: row[1] for row in rows if len(row) == 3 and row[2] == status}
