---
- name: Write the configuration, the units and the programs
  cluster.core.managed_files:
    files: >-
      {{ __zookeeper_files + lookup('cluster.core.program', 'zookeeper.main', path=__zookeeper_program)
         + lookup('cluster.core.program', 'zookeeper.reporter', path=__zookeeper_reporter_program)
         + __zookeeper_reporter_units }}
  vars:
    __zookeeper_files:
      - path: "{{ __zookeeper_folder }}/zoo.cfg"
        content: "{{ lookup('cluster.core.template', 'zoo.cfg.j2') }}"
      - path: "{{ __zookeeper_folder }}/settings.json"
        content: "{{ lookup('cluster.core.template', 'settings.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
        mode: '0600'
        secret: true
      - path: "{{ __zookeeper_units }}/{{ __zookeeper_unit }}.service"
        content: "{{ lookup('cluster.core.template', 'zookeeper.service.j2') }}"
      - path: "{{ __zookeeper_units }}/{{ __zookeeper_unit }}@.service"
        content: "{{ lookup('cluster.core.template', 'service@.service.j2') }}"
      - path: "{{ __zookeeper_units }}/{{ __zookeeper_watch }}.path"
        content: "{{ lookup('cluster.core.template', 'members.path.j2') }}"
      - path: "{{ __zookeeper_units }}/{{ __zookeeper_watch }}.service"
        content: "{{ lookup('cluster.core.template', 'members.service.j2') }}"
