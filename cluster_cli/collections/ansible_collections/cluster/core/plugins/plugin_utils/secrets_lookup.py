"""The base class of all lookups that read the secrets of a cluster."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from cluster_cli.base.errors import ClusterError
from cluster_cli.security.access.ssh_authority import SshAuthority
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets


class SecretsLookup(LookupBase):  # type: ignore[misc]
    """Open the secrets, call `find`, and convert its errors to Ansible errors.

    Subclasses document their options with the fragment cluster.core.secrets.

    Attributes:
        secrets: The secrets of the cluster.
        cluster: The name of the cluster.
        dry_run: Whether Ansible runs in check mode, in which nothing is created.
    """

    secrets: Secrets
    cluster: str
    dry_run: bool

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        self.set_options(var_options=variables, direct=kwargs)
        self.cluster = self.get_option("cluster")
        self.dry_run = bool((variables or {}).get("ansible_check_mode"))
        try:
            self.secrets = Secrets.open(Path(self.get_option("secrets")), self.cluster)
            return self.find(terms)
        except ClusterError as error:
            raise AnsibleError(str(error)) from None

    def find(self, terms: list[Any]) -> list[Any]:
        """Return the result for `terms`. May raise ClusterError."""
        raise NotImplementedError

    def secret(self, name: str) -> Secret:
        """Return a secret. Create it if it is missing."""
        stored = self.secrets.entries().get(name)
        if stored:
            return stored
        from cluster_cli.security.secrets.declared import (
            get_or_create_secret,  # slow, because it imports all services
        )

        return get_or_create_secret(self.secrets, name, dry=self.dry_run)

    def ssh_authority(self) -> SshAuthority:
        """Return the SSH certificate authorities of the cluster."""
        return SshAuthority(self.secrets, self.cluster, dry=self.dry_run)
