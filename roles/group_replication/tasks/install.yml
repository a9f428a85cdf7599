---
- name: Check that the disk for the data is mounted
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'base.mounts') }}"
    arguments: [/var/lib/mysql]

- name: Install MySQL
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'group_replication') }}"
  register: __group_replication_packages_result
