---
- name: Write the settings, the accounts, the programs and the units
  cluster.core.managed_files:
    files: "{{ __redis_files + __redis_programs }}"
  vars:
    __redis_programs: >-
      {{ lookup('cluster.core.program', 'redis.main', path=__redis_program)
         + lookup('cluster.core.program', 'redis.reporter', path=__redis_reporter_program) }}

# The server and Sentinel rewrite their own configuration files after a failover, so the role writes them only for a new node.
- name: Configure a new node to follow the current primary
  cluster.core.redis:
    name: "{{ redis_cache }}"
    servers: "{{ redis_servers | items2dict(key_name='name', value_name='address') }}"
