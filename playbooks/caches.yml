---
- name: Run caches with Redis or Valkey
  hosts: "{{ 'cluster_role_redis' if 'cluster_role_redis' in groups else 'redis' }}"
  gather_facts: true
  become: true
  roles:
    - role: redis

- name: Run caches with Memcached
  hosts: "{{ 'cluster_role_memcached' if 'cluster_role_memcached' in groups else 'memcached' }}"
  gather_facts: true
  become: true
  roles:
    - role: memcached
