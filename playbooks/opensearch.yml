---
- name: Set up OpenSearch
  hosts: "{{ 'cluster_role_opensearch' if 'cluster_role_opensearch' in groups else 'opensearch' }}"
  gather_facts: true
  become: true
  roles:
    - role: opensearch
