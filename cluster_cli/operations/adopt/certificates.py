"""Certificates and keys of load balancers. The topology refers to copies of them on the control machine."""

from cluster_cli.operations.adopt.source import Left, SourceLine

FOLDER = "certificates"
USUAL = (
    "/etc/letsencrypt/live/",
    "/etc/haproxy/certs/",
    "/etc/haproxy/",
    "/etc/nginx/",
    "/etc/ssl/",
    "/etc/",
    "/",
)
RENEWAL = "Copy it again after each renewal, or use `tls: {acme: true}`"


def local_copy(path: str, source: SourceLine, left: list[Left]) -> str:
    """Return the path for the local copy of a file, relative to the topology file.

    `cluster adopt` does not copy private keys by itself, so an instruction for the user is added to `left`.
    Directories stay part of the path, because several websites often have certificates with the same file name.
    """
    start = next((each for each in USUAL if path.startswith(each)), "")
    copy = f"{FOLDER}/{path.removeprefix(start)}"
    why = f"copy it from {source.node} to {copy} beside the topology, readable only for you. {RENEWAL}"
    left.append(Left(source, path, why))
    return copy
