---
- name: Write the options, the programs and the units
  cluster.core.managed_files:
    files: "{{ __memcached_files + __memcached_programs }}"
  vars:
    __memcached_programs: >-
      {{ lookup('cluster.core.program', 'memcached.main', path=__memcached_program)
         + lookup('cluster.core.program', 'memcached.reporter', path=__memcached_reporter_program)
         + __memcached_reporter_units }}
    __memcached_files:
      - path: "{{ __memcached_settings }}"
        content: "{{ lookup('cluster.core.template', 'node.json.j2') }}"
        group: memcache
        mode: '0640'
        secret: true
      - path: "{{ __memcached_folder }}/memcached.conf"
        content: "{{ lookup('cluster.core.template', 'sasl.conf.j2') }}"
      - path: "{{ __memcached_drop_in }}"
        content: "{{ lookup('cluster.core.template', 'memcached.conf.j2') }}"
      - path: "{{ __memcached_restart }}"
        content: "{{ lookup('cluster.core.template', 'restart.conf.j2') }}"
