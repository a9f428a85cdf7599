"""Lets the containers of a test run skip fsync(2), with the option `volatile` of the overlay file system.

No test can notice the difference, because a killed container loses nothing that is in the host's page cache.
"""

import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress

CONFIGURATION = """[storage]
driver = "overlay"
graphroot = {graphRoot!r}
runroot = {runRoot!r}

[storage.options.overlay]
mountopt = "volatile"
"""


def configuration() -> str:
    """Return a storage.conf if podman runs as root with the default overlay options. Otherwise return ""."""
    with suppress(OSError, subprocess.CalledProcessError):
        store = json.loads(subprocess.check_output(["podman", "info", "--format=json"]))["store"]
        if os.geteuid() == 0 and store["graphDriverName"] == "overlay" and not store["graphOptions"]:
            return CONFIGURATION.format_map(store)
    return ""


@contextmanager
def volatile_storage() -> Iterator[dict[str, str]]:
    """Yield the environment variables that make podman use the option `volatile`."""
    with tempfile.NamedTemporaryFile("w", suffix=".conf") as file:
        file.write(text := configuration())
        file.flush()
        yield {"CONTAINERS_STORAGE_CONF": file.name} if text else {}
