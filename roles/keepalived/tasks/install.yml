---
- name: Install keepalived
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'keepalived') }}"
