---
- name: Write the settings, the accounts, the programs and the units
  cluster.core.managed_files:
    files: "{{ __redis_files + lookup('cluster.core.program', 'redis.main', path=__redis_program) + __redis_exporter_files }}"

# The server and Sentinel rewrite their own configuration files after a failover, so the role writes them only for a new node.
- name: Configure a new node to follow the current primary
  cluster.core.redis:
    name: "{{ redis_cache }}"
    servers: "{{ redis_servers | items2dict(key_name='name', value_name='address') }}"
