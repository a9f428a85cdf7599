#!/usr/bin/python
"""The documentation of the action plugin `kubernetes`, which runs on the control machine."""

DOCUMENTATION = r"""
module: kubernetes
short_description: Carry out a step of setting up or changing Kubernetes
description:
  - The role C(kubernetes) runs the steps in the order of their list, each as a task for all nodes.
  - The nodes share what they have found, so none is special. Servers restart on one node at a time.
options:
  step:
    description: The step.
    type: str
    required: true
    choices: [look, programs, images, start, form, join, maintain, objects]
  settings: {description: The settings of the node., type: dict, required: true}
  sources: {description: 'Where programs and images are, for the steps C(programs) and C(images).', type: dict}
  authority: {description: The key and certificate of the cluster's CA., type: str}
  objects: {description: What the step C(objects) applies., type: dict}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Join the cluster
  cluster.core.kubernetes:
    step: join
    settings: "{{ __kubernetes_request }}"
    authority: "{{ lookup('cluster.core.secret', 'kubernetes_authority') }}"
"""
