---
- name: Install the database client, and rsync for shares
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'sites', *(['sites/files'] if __sites_copies_files else [])) }}"
