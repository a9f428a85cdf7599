"""Find other clusters that use the same vault key. This happens if they share a CLUSTER_VAULT_KEY_FILE."""

from collections.abc import Iterator
from pathlib import Path

from platformdirs import user_state_path

from cluster_cli.operations.clusters import used_clusters
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.vault import VaultKey, opens


def clusters_with_same_key(workspace: Workspace) -> Iterator[str]:
    """Yield the other clusters on this machine whose secrets can be decrypted with this cluster's key."""
    key = VaultKey.of(workspace.paths.name)
    text = key.existing(workspace.paths.secrets)
    for row in used_clusters(user_state_path("cluster")):
        secrets = Path(row["topology"]).with_name("secrets.yml") if row["exists"] else None
        if secrets and secrets != workspace.paths.secrets and secrets.is_file():
            try:
                sealed = secrets.read_bytes()
            except OSError:
                continue
            if opens(sealed, text):
                yield f"{row['name']} ({secrets})"
