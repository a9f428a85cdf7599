---
- name: Install Memcached
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'memcached', *(['memcached/sasl'] if memcached_accounts else [])) }}"
