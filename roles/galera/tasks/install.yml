---
- name: Check that the disk for the data is mounted
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'base.mounts') }}"
    arguments: [/var/lib/mysql]

- name: Install MariaDB and Galera
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'galera') }}"
  register: __galera_packages_result
