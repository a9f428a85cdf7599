---
- name: Install Memcached
  cluster.core.packages:
    name: "{{ __memcached_packages + (__memcached_sasl_packages if memcached_accounts else []) }}"
