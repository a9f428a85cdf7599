"""Make the services that use a certificate read its new files."""

import time
from collections.abc import Collection
from pathlib import Path

from cluster_node.base.declared_services import Service
from cluster_node.certificates.files import FOLDER

# NAME.json shows when the module `service_config` last made a service read its files, and NAME.renewed when this
# program did. The module reads both too.
RECORDS = Path("/run/cluster/applied")


def action_for(service: Service, names: Collection[str]) -> str:
    """Return what makes a service read these certificates: "reload", "restart", or "" if it uses none."""
    folders = {str(FOLDER / name) for name in names}
    if folders.intersection(service.options["restart_config"]):
        return "restart"
    if folders.intersection(service.options["config"]):
        return "reload" if service.options["reload"] else "restart"
    return ""


def interrupts(service: Service, names: Collection[str]) -> bool:
    """Return whether new certificates restart a service that must not restart on two nodes at once."""
    return action_for(service, names) == "restart" and not service.options["canary"]


def unread(service: Service, names: Collection[str]) -> list[str]:
    """Return those of the certificates that have changed since the service read its files."""
    records = (RECORDS / f"{service.name}.{suffix}" for suffix in ("json", "renewed"))
    read_at = max([service.started, *(path.stat().st_mtime for path in records if path.exists())])
    files = {name: FOLDER / name / "cert.pem" for name in names}
    return [name for name, path in files.items() if path.exists() and path.stat().st_ctime > read_at]


def update(service: Service, action: str) -> None:
    """Reload or restart a service, and record that it has read its files. Raises RefusedError on failure."""
    began = time.monotonic()
    service.apply(action)
    print(f"{service.name}: {action} took {time.monotonic() - began:.1f} s", flush=True)
    RECORDS.mkdir(mode=0o755, parents=True, exist_ok=True)
    (RECORDS / f"{service.name}.renewed").touch()
