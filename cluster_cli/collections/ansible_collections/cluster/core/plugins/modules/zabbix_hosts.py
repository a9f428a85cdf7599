#!/usr/bin/python
"""The documentation of the action plugin `zabbix_hosts`, which runs on the control machine."""

DOCUMENTATION = r"""
module: zabbix_hosts
short_description: Register the hosts of a cluster in Zabbix
description:
  - Creates and updates the requested hosts, and disables the other hosts of the cluster. It deletes no history.
  - The control machine calls the API, so no node gets the token.
options:
  url: {description: URL of the front end., type: str, required: true}
  token: {description: An API token., type: str, required: true}
  authority: {description: File with the CA of the front end. Empty for those of the system., type: str}
  request: {description: 'The keys C(cluster), C(hosts) and C(proxy).', type: dict, required: true}
  keys: {description: 'The pre-shared keys of the agents, by the name of their secret.', type: dict}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Disable all hosts of the cluster
  cluster.core.zabbix_hosts:
    url: https://zabbix.example.com
    token: "{{ lookup('cluster.core.secret', 'zabbix_token') }}"
    request: {cluster: shop, hosts: [], proxy: ''}
"""
