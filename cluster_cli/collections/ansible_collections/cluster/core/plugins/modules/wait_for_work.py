#!/usr/bin/python
"""The documentation of the action plugin `wait_for_work`, which runs on the control machine."""

DOCUMENTATION = r"""
module: wait_for_work
short_description: Wait until a node has finished its work, and show the progress
description:
  - Repeats a command on the node. It does nothing in check mode, and never reports a change.
options:
  command:
    description: Prints what remains as a JSON string, and an empty string when nothing does.
    type: str
    required: true
  patience: {description: The task fails if there is no new text for this many seconds., type: int, required: true}
  hint: {description: What the user can do then., type: str, required: true}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Wait for the running jobs
  cluster.core.wait_for_work:
    command: /usr/local/bin/remaining-jobs
    patience: 3600
    hint: end the jobs, and repeat this command
"""
