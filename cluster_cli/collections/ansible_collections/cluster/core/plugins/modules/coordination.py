#!/usr/bin/python
"""Run one step of the program that manages etcd or ZooKeeper on a node.

The role `etcd` or `zookeeper` installs that program.
"""

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: coordination
short_description: Make a node a voting member of an etcd or ZooKeeper cluster
description:
  - A node with data starts its server with that data.
  - Nodes without data join the running cluster as new members, one at a time.
  - A member that is no longer in C(members) is replaced by a joining node. If no node replaces it, it is removed
    after all other nodes have become voting members.
  - A service that was removed starts with its earlier data, if most of its nodes have that data.
  - A new cluster starts only if all nodes responded, and none has data.
  - Creates or updates the accounts that are listed in the settings of the role.
  - The action plugin of the same name compares the nodes. This module runs one step on one node.
options:
  engine: {description: The role whose program is run., type: str, choices: [etcd, zookeeper], required: true}
  members: {description: The nodes that vote., type: list, elements: str, required: true}
  name: {description: Name of the cluster., type: str, required: true}
  step:
    description: The step to run. Set by the action plugin.
    type: str
    choices: [look, begin, bring_back, launch, progress, start, withdraw, join, finish_join, trim, accounts]
    default: look
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Make the node a voting member
  cluster.core.coordination:
    engine: etcd
    name: shop-locks
    members: [n1, n2, n3]
"""

RETURN = r"""
answer: {description: Result of the step., type: dict, returned: always}
"""

PROGRAMS = "/usr/local/lib/cluster"
STEPS = [
    "look",
    "begin",
    "bring_back",
    "launch",
    "progress",
    "start",
    "withdraw",
    "join",
    "finish_join",
    "trim",
    "accounts",
]


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "engine": {"type": "str", "choices": ["etcd", "zookeeper"], "required": True},
            "members": {"type": "list", "elements": "str", "required": True},
            "name": {"type": "str", "required": True},
            "step": {"type": "str", "choices": STEPS, "default": "look"},
        },
        supports_check_mode=True,
    )
    program, step = os.path.join(PROGRAMS, module.params["engine"]), module.params["step"]
    if module.check_mode and not os.path.exists(program):  # `cluster plan` before the first run
        module.exit_json(changed=False, answer={})
    options = ["--check"] if module.check_mode and step == "accounts" else []
    rc, out, err = module.run_command(["python3", "-IB", program, step, *options])
    if rc != 0:
        module.fail_json(msg=err.strip() or f"{step} failed")
    module.exit_json(changed=step != "look", answer=json.loads(out))


if __name__ == "__main__":
    main()
