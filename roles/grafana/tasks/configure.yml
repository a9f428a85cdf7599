---
- name: Write Grafana's configuration, data sources and dashboards
  cluster.core.managed_files:
    files: "{{ __grafana_config_files + __grafana_dashboard_files }}"
  vars:
    __grafana_config_files:
      - path: "{{ __grafana_password_file }}"
        content: "{{ lookup('cluster.core.secret', 'grafana_password') }}\n"
        group: "{{ __grafana_user }}"
        mode: "0640"
        secret: true
      - path: "{{ __grafana_secret_key_file }}"
        content: "{{ lookup('cluster.core.secret', 'grafana_secret_key') }}\n"
        group: "{{ __grafana_user }}"
        mode: "0640"
        secret: true
      - path: "{{ __grafana_config }}"
        content: "{{ lookup('cluster.core.template', 'grafana.ini.j2') }}"
        group: "{{ __grafana_user }}"
        mode: "0640"
        validate: "{{ __grafana_check_config }}"
      - path: "{{ __grafana_sources }}"
        content: "{{ lookup('cluster.core.template', 'sources.yaml.j2') }}"
        group: "{{ __grafana_user }}"
        mode: "0640"
        validate: "{{ __grafana_check_json }}"
      - path: "{{ __grafana_provider }}"
        content: "{{ lookup('cluster.core.template', 'provider.yaml.j2') }}"
        group: "{{ __grafana_user }}"
        mode: "0640"
        validate: "{{ __grafana_check_json }}"
      - path: "{{ __grafana_sandbox }}"
        content: "{{ lookup('cluster.core.template', 'sandbox.conf.j2') }}"
