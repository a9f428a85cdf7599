#!/usr/bin/python
"""The documentation of the action plugin `notes`, which runs on the control machine."""

DOCUMENTATION = r"""
module: notes
short_description: Tell the operator something about a node
description:
  - Prints each text as a note. Unlike the output of C(ansible.builtin.debug), C(cluster) shows these notes.
options:
  texts: {description: The notes. Each note is one line., type: list, elements: str, required: true}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Name the clients that must mount again
  cluster.core.notes:
    texts: [clients of share uploads must mount it again]
"""
