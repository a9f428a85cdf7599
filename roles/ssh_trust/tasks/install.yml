---
- name: Install the SSH client
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'ssh_trust') }}"
