"""The settings that make a user's playbook run as it would with plain Ansible."""

import os
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.runs.ansible_settings import OURS
from cluster_cli.security.secrets.vault import VaultKey
from cluster_cli.topology.playbook_files import VARIABLES

CALLBACKS = ("cluster.core.stop_between_tasks", "cluster.core.mark_processes", "cluster.core.report_rescues")
SYSTEM = ("/usr/share/ansible", "/etc/ansible")


@dataclass(frozen=True)
class PlaybookSettings:
    """Ansible's settings for a playbook of the user.

    Attributes:
        topology: The path of the topology file.
        cluster: The cluster's name.
    """

    topology: Path
    cluster: str

    def environment(self) -> dict[str, str]:
        """Return the environment variables that differ from those for the cluster's roles.

        Roles and collections are searched in the directory of the topology, and then in Ansible's default paths.
        Files can be encrypted with the key of the cluster's secrets, or with an earlier key that was replaced.
        """
        key = VaultKey.of(self.cluster)
        named = os.environ.get("ANSIBLE_VAULT_IDENTITY_LIST")
        identities = ",".join([*([named] if named else []), *(f"old@{each.path}" for each in key.old)])
        return {
            "ANSIBLE_CALLBACKS_ENABLED": ",".join(CALLBACKS),
            "ANSIBLE_INJECT_FACT_VARS": "True",
            "ANSIBLE_COLLECTIONS_PATH": f"{OURS}:{self.folders('collections')}",
            "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "True",
            "ANSIBLE_ROLES_PATH": self.folders("roles"),
            **({"ANSIBLE_VAULT_PASSWORD_FILE": str(key.path.absolute())} if key.path.exists() else {}),
            **({"ANSIBLE_VAULT_IDENTITY_LIST": identities} if identities else {}),
        }

    def folders(self, kind: str) -> str:
        """Return where Ansible looks for roles or collections."""
        default = ":".join(f"{root}/{kind}" for root in (Path.home() / ".ansible", *SYSTEM))
        return f"{self.topology.parent / kind}:{os.environ.get(f'ANSIBLE_{kind.upper()}_PATH', default)}"

    def inventory_folder(self, parent: Path) -> Path:
        """Create a directory for the inventory, with links to the variable directories next to the topology."""
        (folder := parent / "beside").mkdir()
        for name in VARIABLES:
            if (variables := self.topology.parent / name).is_dir():
                (folder / name).symlink_to(variables.resolve())
        return folder
