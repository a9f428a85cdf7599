---
- name: Install the arbiter
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'garbd') }}"
