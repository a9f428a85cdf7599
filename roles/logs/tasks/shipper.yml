---
# If `ship` is removed from the topology, these files are removed. The shipper then exits by itself.
- name: Write the program, the settings and the unit of the shipper
  cluster.core.managed_files:
    files: "{{ __logs_shipper_files + __logs_shipper_modules + __logs_shipper_authorities }}"
  vars:
    __logs_shipper_state: "{{ 'present' if logs_ship else 'absent' }}"
    __logs_shipper_files:
      - path: "{{ __logs_shipper_folder }}/secrets.json"
        content: "{{ lookup('cluster.core.template', 'shipping-secrets.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
        mode: '0600'
        secret: true
        state: "{{ __logs_shipper_state }}"
      - path: "{{ __logs_shipper_folder }}/settings.json"
        content: "{{ lookup('cluster.core.template', 'shipping.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
        state: "{{ __logs_shipper_state }}"
      - path: "{{ __logs_shipper_unit }}"
        content: "{{ lookup('cluster.core.template', 'shipper.service.j2') }}"
        state: "{{ __logs_shipper_state }}"
    __logs_shipper_modules: >-
      {{ lookup('cluster.core.program', 'logs.shipper.main', path=__logs_shipper_program)
         | map('combine', {'state': __logs_shipper_state}) | list }}
    __logs_shipper_authorities: >-
      {%- set found = [] -%}
      {%- for row in logs_ship if row['ca'] | default('') -%}
      {%- set _ = found.append({
            'path': __logs_shipper_folder ~ '/' ~ row['name'] ~ '-authority.pem',
            'content': lookup('ansible.builtin.file', row['ca']) ~ '\n',
            'validate': __logs_check_authority}) -%}
      {%- endfor -%}
      {{ found }}

- name: Ship logs
  cluster.core.service_config:
    service: "{{ __logs_shipper }}"
    restart_config:
      - "{{ __logs_shipper_folder }}"
      - "{{ __logs_shipper_unit }}"
      - "{{ __logs_shipper_program }}"
    reload: false
    canary: true # nodes may restart in parallel, because the receiver keeps storing logs during the restart
    healthy: test -s /run/{{ __logs_shipper }}/status.json
    timeout: 60
  when: logs_ship | length > 0
