"""Put the values of secrets into settings that refer to them by name."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.topology.receiver_config import with_secrets

DOCUMENTATION = """
name: with_secrets
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return settings with the values of the secrets that they name
description:
  - Replaces each map whose only key is C(secret), at any depth, with the value of that secret.
options:
  _terms: {description: The settings., required: true}
"""

EXAMPLES = """
- name: Write the settings of a client
  cluster.core.managed_files:
    files:
      - path: /etc/client.json
        content: "{{ lookup('cluster.core.with_secrets', {'token': {'secret': 'pager_token'}}) | to_json }}"
        mode: '0600'
        secret: true
"""

RETURN = """
_raw: {description: The settings with the values of the secrets., type: list, elements: raw}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        return [with_secrets(term, lambda name: self.secrets.entry(str(name)).value.strip()) for term in terms]
