"""Look up the key that signs the tokens of Slurm."""

from __future__ import annotations

import hmac
from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.contract.secret_names import SLURM_TOKEN_KEY, SLURM_USER

DOCUMENTATION = """
name: slurm_token_key
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return a key that changes when a user of Slurm is removed
description:
  - Slurm cannot revoke a token. It accepts one even if its user has no account, so only a new key ends it.
  - Each user gets a secret. Those of users who are no longer listed are mixed into the key.
options:
  _terms: {description: The names of the users., required: true}
"""

EXAMPLES = """
content: "{{ lookup('cluster.core.slurm_token_key', *slurm_users) }}"
"""

RETURN = """
_raw: {description: The key., type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        listed = {name: self.secret(name) for name in (f"{SLURM_USER}.{user}" for user in terms)}
        key = self.secret(SLURM_TOKEN_KEY).value
        for name in sorted(self.secrets.names()):
            if name.startswith(f"{SLURM_USER}.") and name not in listed:
                key = hmac.new(key.encode(), self.secret(name).value.encode(), "sha256").hexdigest()
        return [key]
