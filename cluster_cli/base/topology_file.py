"""Name and read the file that describes a cluster."""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit

FILE_NAME = "topology.yml"
MAX_BYTES = 1024 * 1024


def read_text(path: Path) -> str:
    """Return the text of the file."""
    try:
        if path.stat().st_size > MAX_BYTES:
            raise unreadable_error(path, f"it is larger than {MAX_BYTES // 1024} KiB, the limit for a topology")
        return path.read_bytes().decode("utf-8-sig")
    except UnicodeDecodeError as error:
        raise unreadable_error(path, "it is not UTF-8 text", "save it as UTF-8") from error
    except (OSError, ValueError) as error:
        raise unreadable_error(path, getattr(error, "strerror", None) or str(error)) from error


def unreadable_error(path: Path, reason: str, hint: str = "specify a readable topology.yml") -> ClusterError:
    """Return the error for a file that cannot be read."""
    return ClusterError(f"{path} cannot be read", why=reason, hint=hint, code=Exit.USAGE)
