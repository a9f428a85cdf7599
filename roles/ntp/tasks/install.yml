---
- name: Install chrony
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'ntp') }}"
