"""Choose paths on the control machine for the copies of load balancer certificates and keys."""

from cluster_cli.operations.adopt.source import ReviewNote, SourceLine

FOLDER = "certificates"
COMMON_PREFIXES = (
    "/etc/letsencrypt/live/",
    "/etc/haproxy/certs/",
    "/etc/haproxy/",
    "/etc/nginx/",
    "/etc/ssl/",
    "/etc/",
    "/",
)
RENEWAL_ADVICE = "Copy it again after each renewal, or use `tls: {acme: true}`"


def local_copy_path(path: str, source: SourceLine, notes: list[ReviewNote]) -> str:
    """Return the path for the local copy of a file, relative to the topology file.

    `cluster adopt` does not copy private keys, so an instruction to copy the file by hand is added to `notes`.

    The local path includes the file's directories, except for a common prefix such as /etc/ssl/. The file name
    alone would be ambiguous, because the certificates of several websites often have the same file name.
    """
    prefix = next((candidate for candidate in COMMON_PREFIXES if path.startswith(candidate)), "")
    copy = f"{FOLDER}/{path.removeprefix(prefix)}"
    instruction = (
        f"copy it from {source.node} to {copy} next to the topology, readable only by you. {RENEWAL_ADVICE}"
    )
    notes.append(ReviewNote(source, path, instruction))
    return copy
