---
# site.yml runs this first, and again at its end for the secrets that the roles have generated. `cluster` does the same by itself.
- name: Check and record which secrets the nodes belong to
  hosts: "{{ 'cluster_role_base' if 'cluster_role_base' in groups else 'base' }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Stop if a node belongs to other secrets
      cluster.core.identity:

    - name: Record the secrets
      cluster.core.identity:
        record: true
