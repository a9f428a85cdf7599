"""Read the successors of a certificate, and replace its files.

The Ansible module `certificates` fills SUCCESSORS/NAME. Each file there has a key and its chain, and is named
after the Unix time from which it is used. None is deleted here, so a wrong clock does no lasting harm.
"""

import os
from pathlib import Path
from typing import NamedTuple

from cluster_node.base.validity import validity_periods

FOLDER = Path("/etc/cluster/certificates")
SUCCESSORS = Path("/var/lib/cluster/successors")
CHAIN_START = "-----BEGIN CERTIFICATE-----"


class Pair(NamedTuple):
    """A private key and its chain of certificates, as PEM."""

    key: str
    chain: str


def due_successor(name: str, now: float) -> Pair | None:
    """Return the successor that should be in use now, or None if it is installed or there is none."""
    starts = [int(path.stem) for path in (SUCCESSORS / name).glob("[0-9]*.pem") if int(path.stem) <= now]
    if not starts:
        return None
    key, marker, rest = (SUCCESSORS / name / f"{max(starts)}.pem").read_text("ascii").partition(CHAIN_START)
    pair = Pair(key, marker + rest)
    is_installed = all(path.read_text("utf-8", "replace") == text for path, text in contents(name, pair).items())
    return None if is_installed else pair


def time_left(name: str, now: float) -> tuple[float, float]:
    """Return the seconds until the installed certificate expires, and its lifetime. Both are 0 if invalid."""
    path = str(FOLDER / name / "cert.pem")
    begins, ends = validity_periods([path]).get(path, (0, 0))
    return (ends - now, ends - begins) if begins <= now < ends else (0, 0)


def contents(name: str, pair: Pair) -> dict[Path, str]:
    """Return what each file of a certificate must contain for this pair."""
    texts = {FOLDER / name / "key.pem": pair.key, FOLDER / name / "cert.pem": pair.chain}
    combined = FOLDER / name / "combined.pem"
    return texts | ({combined: pair.chain + pair.key} if combined.exists() else {})


def install(name: str, pair: Pair) -> None:
    """Replace the files of a certificate. They keep their groups and modes."""
    texts = contents(name, pair)
    for path, text in texts.items():
        old = path.stat()
        with open(os.open(f"{path}.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
            os.fchown(file.fileno(), old.st_uid, old.st_gid)
            os.fchmod(file.fileno(), old.st_mode & 0o777)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
    for path in texts:
        os.replace(f"{path}.new", path)
