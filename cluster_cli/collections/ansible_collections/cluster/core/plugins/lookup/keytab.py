"""Look up the keys of Kerberos principals."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.security.secrets import keytab

DOCUMENTATION = """
name: keytab
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return a keytab with the keys of some principals
options:
  _terms: {description: The principals., required: true}
  secret:
    description: Name of the secret with the user's keytab. If it is empty, the keys follow from C(kerberos_key).
    type: str
    default: ""
  passwords: {description: Return the passwords from which those keys follow., type: bool, default: false}
"""

EXAMPLES = """
- name: Write a keytab
  cluster.core.managed_files:
    files:
      - path: /etc/hdfs.keytab
        content: "{{ lookup('cluster.core.keytab', 'hdfs/lake.internal@LAKE.INTERNAL') }}"
        encoding: base64
        mode: '0400'
        secret: true
"""

RETURN = """
_raw: {description: 'The keytab in base64, or the password of each principal.', type: list, elements: raw}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        if name := self.get_option("secret"):
            return [keytab.part_of(self.secret(name).value, terms)]
        key = self.secret("kerberos_key").value
        passwords = {str(principal): keytab.derived_password(key, principal) for principal in terms}
        if self.get_option("passwords"):
            return [passwords]
        return [keytab.encode(keytab.entry_for(*item) for item in passwords.items())]
