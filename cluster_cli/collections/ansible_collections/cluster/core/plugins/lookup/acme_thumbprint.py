"""Look up the thumbprint that load balancers use to respond to HTTP-01 challenges."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.security.certificates.acme_account import account_key, thumbprint

DOCUMENTATION = """
name: acme_thumbprint
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return the thumbprint of an ACME account
description:
  - A web server responds to all HTTP-01 challenges of the account with C(TOKEN.THUMBPRINT).
  - The key of the account is created when it is first needed, but not in check mode.
options:
  _terms: {description: The name of the secret with the key of the account., required: true}
"""

EXAMPLES = """
- name: Show the thumbprint
  ansible.builtin.debug:
    msg: "{{ lookup('cluster.core.acme_thumbprint', 'acme_account.edge') }}"
"""

RETURN = """
_raw: {description: 'The thumbprint, one entry.', type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        return [thumbprint(account_key(self.secrets, terms[0], dry=self.dry_run))]
