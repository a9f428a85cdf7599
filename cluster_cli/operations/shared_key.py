"""Find other clusters that use the same vault key. This happens if they share a CLUSTER_VAULT_KEY_FILE."""

from collections.abc import Iterator
from pathlib import Path

from platformdirs import user_state_path

from cluster_cli.operations.clusters import used_clusters
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.vault import VaultKey, can_decrypt


def clusters_with_same_key(workspace: Workspace) -> Iterator[str]:
    """Yield the other clusters on this machine whose secrets can be decrypted with this cluster's key."""
    key = VaultKey.for_cluster(workspace.paths.name)
    key_bytes = key.read(workspace.paths.secrets)
    for row in used_clusters(user_state_path("cluster")):
        secrets_path = Path(row["topology"]).with_name("secrets.yml") if row["exists"] else None
        if secrets_path and secrets_path != workspace.paths.secrets and secrets_path.is_file():
            try:
                ciphertext = secrets_path.read_bytes()
            except OSError:
                continue
            if can_decrypt(ciphertext, key_bytes):
                yield f"{row['name']} ({secrets_path})"
