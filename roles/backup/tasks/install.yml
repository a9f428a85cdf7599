---
- name: Install restic and the servers that restore tests need
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'backup/' ~ backup_engine) + backup_test_packages }}"

- name: Mask the server units, so that servers run only for restore tests
  cluster.core.masked_units:
    names: "{{ __backup_masked_units[backup_engine] + backup_test_units }}"
