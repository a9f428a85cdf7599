---
- name: Set up the SAN, its target
  hosts: "{{ 'cluster_role_san_target' if 'cluster_role_san_target' in groups else 'san_target' }}"
  gather_facts: true
  become: true
  roles:
    - role: san_target

- name: Set up the SAN, its initiators
  hosts: "{{ 'cluster_role_san' if 'cluster_role_san' in groups else 'san' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true # Pacemaker must not get a group whose LUN has another's data
  roles:
    - role: san
