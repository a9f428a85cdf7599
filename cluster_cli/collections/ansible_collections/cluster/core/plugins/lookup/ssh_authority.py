"""Look up the public keys of the SSH certificate authorities of a cluster."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

DOCUMENTATION = """
name: ssh_authority
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return the public keys of an SSH certificate authority of the cluster
description:
  - The key pair is created when it is first needed, but not in check mode.
  - During a rotation, the authority has two public keys. Use C(query) to get a list.
options:
  _terms: {description: 'Name of the authority, C(host) or C(user).', required: true}
"""

EXAMPLES = """
- name: Accept the certificates of users
  cluster.core.managed_files:
    files:
      - path: /etc/ssh/cluster_user_authority.pub
        content: |
          {{ query('cluster.core.ssh_authority', 'user') | join('\\n') }}
"""

RETURN = """
_raw: {description: The public keys in OpenSSH format., type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        authority = self.ssh_authority()
        return [line for kind in terms for line in authority.public_keys(kind)]
