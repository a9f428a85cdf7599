---
- name: Install the client library for the database server
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'doorbell') }}"
