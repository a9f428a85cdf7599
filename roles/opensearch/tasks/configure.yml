---
- name: Create the accounts of OpenSearch and its proxy
  ansible.builtin.user:
    name: "{{ item }}"
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin
  loop: [cluster-opensearch, cluster-opensearch-proxy]

- name: Write the configuration, the units and the program
  cluster.core.managed_files:
    files: >-
      {{ __opensearch_files + __opensearch_upkeep_units + lookup('cluster.core.program', 'opensearch.main', path=__opensearch_program) }}
  vars:
    __opensearch_files:
      - path: "{{ __opensearch_folder }}/settings.json"
        content: "{{ __opensearch_program_settings | to_nice_json }}"
      - path: "{{ __opensearch_folder }}/server/opensearch.yml"
        content: "# Written by cluster.\n{{ opensearch_settings | to_nice_yaml }}"
      - path: "{{ __opensearch_folder }}/server/log4j2.properties"
        content: "{{ lookup('cluster.core.template', 'log4j2.properties.j2') }}"
      - path: "{{ __opensearch_folder }}/proxy/nginx.conf"
        content: "{{ lookup('cluster.core.template', 'nginx.conf.j2') }}"
      - path: "{{ __opensearch_folder }}/proxy/users"
        content: "{{ lookup('cluster.core.template', 'users.j2') }}"
        mode: '0600'
        secret: true
      - path: "{{ __opensearch_unit }}"
        content: "{{ lookup('cluster.core.template', 'server.service.j2') }}"
      - path: "{{ __opensearch_proxy_unit }}"
        content: "{{ lookup('cluster.core.template', 'proxy.service.j2') }}"
