---
- name: Set up Kubernetes
  hosts: "{{ 'cluster_role_kubernetes' if 'cluster_role_kubernetes' in groups else 'kubernetes' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true # each step builds on what all nodes have done before
  roles:
    - role: kubernetes
