#!/usr/bin/python
"""The documentation of the action plugin `identity`, which runs on the control machine."""

DOCUMENTATION = r"""
module: identity
short_description: Check or record which secrets a node belongs to
description:
  - Fails if the secrets file in the variable C(cluster_secrets) is missing, out of date, or from another cluster.
  - The record is no setting of the node, so the module never reports a change.
options:
  record: {description: Whether to record the secrets on the node after the check., type: bool, default: false}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Stop if the node belongs to other secrets
  cluster.core.identity:
"""
