"""Create the list of revoked SSH certificates and keys for the option RevokedKeys of sshd."""

from __future__ import annotations

import base64
from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.security.access.ssh_revocation import revocation_list

DOCUMENTATION = """
name: ssh_revoked
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return the list of revoked SSH certificates and keys
description:
  - Returns an OpenSSH key revocation list in base64. The same entries always give the same list.
  - A key ID is revoked for both the user and the host certificate authority of the cluster.
options:
  _terms: {description: 'Key IDs of certificates, and fingerprints (SHA256:...) of keys.', required: true}
"""

EXAMPLES = """
- name: Write the revocation list
  cluster.core.managed_files:
    files:
      - path: /etc/ssh/cluster_revoked_keys
        content: "{{ lookup('cluster.core.ssh_revoked', 'bob-1') }}"
        encoding: base64
"""

RETURN = """
_raw: {description: 'The revocation list in base64, one element.', type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        authority = self.ssh_authority()
        authorities = [*authority.public_keys("user"), *authority.public_keys("host")]
        return [base64.b64encode(revocation_list(map(str, terms), authorities)).decode()]
