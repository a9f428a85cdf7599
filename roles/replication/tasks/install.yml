---
- name: Check that the disk for the data is mounted
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'base.mounts') }}"
    arguments: [/var/lib/mysql]

- name: Install the server and the tools that copy its data
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'replication/' ~ replication_engine) }}"
  register: __replication_packages_result
