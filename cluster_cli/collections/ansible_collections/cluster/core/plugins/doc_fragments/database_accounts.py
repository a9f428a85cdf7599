"""Options of the modules that manage schemas and accounts (module_utils/database_accounts.py)."""

from __future__ import annotations


class ModuleDocFragment:
    """Schemas, accounts and their privileges."""

    DOCUMENTATION = """
options:
  schemas: {description: Schemas to create., type: list, elements: str, default: []}
  former: {description: Application accounts to lock if they exist., type: list, elements: str, default: []}
  watcher:
    description: System accounts, joined by commas, that may read the server's state over the socket.
    type: str
    default: ''
  accounts:
    description: Application accounts to create or update.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the account., type: str, required: true}
      secret: {description: Name of the secret that stores the password. Not used by the module., type: str}
      passwords: {description: 'Valid passwords, at most two.', type: list, elements: str, required: true}
      schemas: {description: Schemas that the account may use., type: list, elements: str, required: true}
      rights: {description: Privileges in these schemas., type: str, choices: [read, write, owner], required: true}
"""
