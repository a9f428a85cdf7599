"""Configure Ansible so that a user playbook runs as it would with plain Ansible."""

import os
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.runs.ansible_settings import BUNDLED_COLLECTIONS
from cluster_cli.security.secrets.vault import VaultKey
from cluster_cli.topology.playbook_files import VARIABLE_DIRECTORIES

CALLBACKS = ("cluster.core.stop_between_tasks", "cluster.core.mark_processes", "cluster.core.report_rescues")
SYSTEM_FOLDERS = ("/usr/share/ansible", "/etc/ansible")


@dataclass(frozen=True)
class PlaybookSettings:
    """Ansible's settings for a user playbook.

    Attributes:
        topology: The path of the topology file.
        cluster: The cluster's name.
    """

    topology: Path
    cluster: str

    def environment(self) -> dict[str, str]:
        """Return the environment variables that are specific to user playbooks.

        Ansible looks for roles and collections in the topology's directory, and then in its default paths.
        Ansible can decrypt files that were encrypted with the cluster's current vault key or with an earlier one.
        """
        key = VaultKey.for_cluster(self.cluster)
        user_identities = os.environ.get("ANSIBLE_VAULT_IDENTITY_LIST")
        identities = ",".join(
            [*([user_identities] if user_identities else []), *(f"old@{old_key.path}" for old_key in key.old_keys)]
        )
        return {
            "ANSIBLE_CALLBACKS_ENABLED": ",".join(CALLBACKS),
            "ANSIBLE_INJECT_FACT_VARS": "True",
            "ANSIBLE_COLLECTIONS_PATH": f"{BUNDLED_COLLECTIONS}:{self.search_path('collections')}",
            "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "True",
            "ANSIBLE_ROLES_PATH": self.search_path("roles"),
            **({"ANSIBLE_VAULT_PASSWORD_FILE": str(key.path.absolute())} if key.path.exists() else {}),
            **({"ANSIBLE_VAULT_IDENTITY_LIST": identities} if identities else {}),
        }

    def search_path(self, kind: str) -> str:
        """Return Ansible's search path. `kind` is "roles" or "collections"."""
        default = ":".join(f"{root}/{kind}" for root in (Path.home() / ".ansible", *SYSTEM_FOLDERS))
        return f"{self.topology.parent / kind}:{os.environ.get(f'ANSIBLE_{kind.upper()}_PATH', default)}"

    def inventory_folder(self, parent: Path) -> Path:
        """Create a directory for the inventory, and return it.

        It gets links to the directories of Ansible variables (such as group_vars) that are next to the topology.
        """
        (folder := parent / "beside").mkdir()
        for name in VARIABLE_DIRECTORIES:
            if (variables := self.topology.parent / name).is_dir():
                (folder / name).symlink_to(variables.resolve())
        return folder
