---
- name: Install iptables
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'distance') }}"
