---
- name: Install the database client, and rsync for shares
  cluster.core.packages:
    name: "{{ __sites_packages['with_files' if __sites_copies_files else 'without_files'] }}"
