"""Look up or sign SSH certificates for the keys of a node."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.security.access.ssh_authority import host_terms, user_terms

DOCUMENTATION = """
name: ssh_certificate
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return a certificate for an SSH public key, signed by the authority of the cluster
description:
  - Returns the current certificate if it has the wanted key, authority and options, and has not yet entered the
    last third of its lifetime. Otherwise signs a new certificate.
  - The key of the authority is created when it is first needed, but not in check mode.
options:
  _terms: {description: 'The public keys in OpenSSH format, one per certificate.', required: true}
  current: {description: The current certificate; empty if there is none., type: str, default: ''}
  kind: {description: Type of the certificate., type: str, choices: [host, user], required: true}
  principals: {description: Host or user names in the certificate., type: list, elements: str, required: true}
  source_addresses:
    description: Addresses from which the user may connect. An empty list allows all.
    type: list
    elements: str
    default: []
  key_id: {description: Key ID that sshd writes to its log., type: str, required: true}
  days: {description: Validity in days., type: int, required: true}
"""

EXAMPLES = """
- name: Write the host certificate
  cluster.core.managed_files:
    files:
      - path: /etc/ssh/ssh_host_ed25519_key-cert.pub
        content: >-
          {{ lookup('cluster.core.ssh_certificate', public, current=current, kind='host', principals=['db1'],
                    key_id='db1', days=365) }}
"""

RETURN = """
_raw: {description: The certificates in OpenSSH format., type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        return [self._certificate(str(public_key)) for public_key in terms]

    def _certificate(self, public_key: str) -> str:
        if self.dry_run and not public_key:
            return "(certificate for a key that does not exist yet)"
        names, days = self.get_option("principals"), self.get_option("days")
        terms = (
            host_terms(names, days)
            if self.get_option("kind") == "host"
            else user_terms(names, days, self.get_option("source_addresses"))
        )
        current, key_id = self.get_option("current"), self.get_option("key_id")
        certificate: str = self.ssh_authority().certificate(current, public_key, terms, key_id)
        return certificate
