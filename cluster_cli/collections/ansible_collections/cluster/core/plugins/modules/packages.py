#!/usr/bin/python
"""Record installed and removed packages in the node's ledger, the list of changes that can be undone.

The action plugin of the same name installs the packages.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import ledger

DOCUMENTATION = r"""
module: packages
short_description: Install Debian packages
description:
  - Queries dpkg first, because that is much faster than opening the APT cache. Calls M(ansible.builtin.apt)
    only if a package is missing.
  - Does not start services at installation. They start when they are configured.
  - After a failure, tries again with a new package index, because an old one may list files that no longer
    exist. If the index cannot be updated because a repository does not answer, the existing index is used.
options:
  name: {description: The packages., type: list, elements: str, required: true}
  removed:
    description: Packages that were removed because of conflicts. For the action plugin.
    type: list
    elements: str
    default: []
  configured:
    description: Packages whose configuration was left from an earlier installation. For the action plugin.
    type: list
    elements: str
    default: []
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Install haproxy
  cluster.core.packages:
    name: [haproxy, socat]
"""

RETURN = r"""
missing:
  description: The packages that were missing before the task.
  type: list
  elements: str
  returned: always
versions:
  description: Versions of the packages that are installed.
  type: dict
  returned: always
"""


def main():
    """Record the packages.

    The action plugin calls this twice. The call before the installation has empty lists, and records only the
    initial state of the node. The call after the installation records the packages.
    """
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "list", "elements": "str", "required": True},
            "removed": {"type": "list", "elements": "str", "default": []},
            "configured": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    ledger.record_initial_state()
    own = ledger.read()["packages"]  # the cluster installed these earlier, so it wrote their configuration
    ledger.add("configured", [name for name in module.params["configured"] if name not in own])
    ledger.add("packages", module.params["name"])
    ledger.add("removed", module.params["removed"])
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
