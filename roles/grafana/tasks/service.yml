---
- name: Run Grafana
  cluster.core.service_config:
    service: "{{ __grafana_service }}"
    restart_config:
      - "{{ __grafana_config }}"
      - "{{ __grafana_secret_key_file }}"
      - "{{ __grafana_sources }}"
      - "{{ __grafana_provider }}"
      - "{{ __grafana_sandbox }}"
      - "{{ grafana_certificate }}"
      - "{{ grafana_authority }}"
    healthy: "{{ __grafana_healthy }}"
    timeout: 180 # the first start is slow, because Grafana creates its database

- name: Set the administrator's password
  ansible.builtin.command:
    argv: [python3, -I, "-", "{{ 'look' if ansible_check_mode else 'set' }}"]
    stdin: "{{ lookup('cluster.core.template', 'password.py.j2') }}"
  register: __grafana_password_result
  check_mode: false # runs in check mode too, but then only compares the passwords
  changed_when: __grafana_password_result.stdout | length > 0 # the script prints what it changed
