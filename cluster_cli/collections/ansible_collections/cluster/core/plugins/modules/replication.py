#!/usr/bin/python
"""Run one step of replication on a node, with the program that the role `replication` installs."""

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: replication
short_description: Set up a primary and its replicas
description:
  - A node that accepts writes remains the primary. Empty nodes receive a copy of the data. Other nodes continue
    to replicate from their last position.
  - If no node accepts writes, the former primary becomes writable again. For this, all nodes must have responded,
    and the former primary must have all transactions or be able to fetch them.
  - The action plugin of the same name compares the nodes. This module runs one step on one node.
options:
  members: {description: 'The data nodes, in a fixed order.', type: list, elements: str, required: true}
  name: {description: Name of the database., type: str, required: true}
  timeout: {description: Time limit in seconds for copying the data to replicas., type: int, default: 86400}
  replace_primary: {description: 'If this node is the primary, make another node the primary.', type: bool}
  delay: {description: Apply the replication delay from the settings of this node., type: bool}
  step:
    description: The step to run and its arguments. Set by the action plugin.
    type: list
    elements: str
    default: [look]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Set up the primary and its replicas
  cluster.core.replication:
    name: shop-main
    members: [db1, db2, db3]
"""

RETURN = r"""
answer: {description: Result of the step., type: dict, returned: success}
refused: {description: Whether the step is known to have failed., type: bool, returned: failure}
primary: {description: The node that accepts writes., type: str, returned: by the action plugin}
delays: {description: Whether this node's delay has to be set again., type: bool, returned: by the action plugin}
"""

PROGRAM = "/usr/local/lib/cluster/replication"
READ_ONLY_STEPS = ("look", "progress", "healthy")


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "members": {"type": "list", "elements": "str", "required": True},
            "name": {"type": "str", "required": True},
            "timeout": {"type": "int", "default": 86400},
            "replace_primary": {"type": "bool"},
            "delay": {"type": "bool"},
            "step": {"type": "list", "elements": "str", "default": ["look"]},
        },
        supports_check_mode=True,
    )
    step = module.params["step"]
    if module.check_mode and step[0] not in READ_ONLY_STEPS:
        module.exit_json(changed=True, answer={})
    if module.check_mode and not os.path.exists(PROGRAM):  # `cluster plan` before the first run
        module.exit_json(changed=False, answer={"running": False, "blank": True})
    rc, out, err = module.run_command(["python3", PROGRAM, *step])
    if rc != 0:
        module.fail_json(msg=err.strip() or f"{step[0]} failed", refused=rc == 1)
    module.exit_json(changed=step[0] not in READ_ONLY_STEPS, answer=json.loads(out))


if __name__ == "__main__":
    main()
