---
# The role `grafana` also uses this file, to add Grafana's package repository.
- name: Write the signing keys and preferences of package repositories
  cluster.core.managed_files:
    files: "{{ __base_repository_files | map('first') | flatten }}"
  when: base_repositories | length > 0

- name: Add package repositories whose index has a valid signature
  cluster.core.managed_files:
    files: "{{ __base_repository_files | map('last') | flatten }}"
  when: base_repositories | length > 0
