#!/usr/bin/python
"""Run one step of the program that the role `redis` installs."""

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: redis
short_description: Write the initial configuration of Redis or Valkey, and of Sentinel
description:
  - A new node replicates from the node that the Sentinels report as the current primary. If all nodes are new,
    one of them becomes the primary.
  - Existing configurations are not changed, because the server and Sentinel rewrite them after a failover.
  - The action plugin of the same name compares the nodes. This module runs one step on one node.
options:
  name: {description: Name of the cache., type: str, required: true}
  servers: {description: 'Addresses of the servers, by node.', type: dict, required: true}
  step:
    description: The step to run and its arguments. Set by the action plugin.
    type: list
    elements: str
    default: [look]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Write the initial configuration
  cluster.core.redis:
    name: sessions
    servers: {c1: 10.0.0.11, c2: 10.0.0.12, c3: 10.0.0.13}
"""

RETURN = r"""
answer: {description: Result of the step., type: dict, returned: always}
"""

PROGRAM = "/usr/local/lib/cluster/redis"


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "servers": {"type": "dict", "required": True},
            "step": {"type": "list", "elements": "str", "default": ["look"]},
        },
        supports_check_mode=True,
    )
    step = module.params["step"]
    if module.check_mode and not os.path.exists(PROGRAM):  # `cluster plan` before the first run
        module.exit_json(changed=False, answer={"missing": ["all"], "used": False, "primary": ""})
    rc, out, err = module.run_command(["python3", "-IB", PROGRAM, *step])
    if rc != 0:
        module.fail_json(msg=err.strip() or f"{step[0]} failed")
    module.exit_json(changed=step[0] != "look", answer=json.loads(out))


if __name__ == "__main__":
    main()
