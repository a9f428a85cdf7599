---
- name: Set up load balancers with haproxy
  hosts: "{{ 'cluster_role_haproxy' if 'cluster_role_haproxy' in groups else 'haproxy' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: haproxy

- name: Set up load balancers with nginx
  hosts: "{{ 'cluster_role_nginx' if 'cluster_role_nginx' in groups else 'nginx' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: nginx

- name: Set up load balancers with LVS
  hosts: "{{ 'cluster_role_lvs' if 'cluster_role_lvs' in groups else 'lvs' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: lvs
