---
__grafana_service: grafana-server
__grafana_user: grafana
__grafana_config: /etc/grafana/grafana.ini
__grafana_password_file: /etc/grafana/admin_password
__grafana_secret_key_file: /etc/grafana/secret_key
__grafana_sources: /etc/grafana/provisioning/datasources/cluster.yaml
__grafana_provider: /etc/grafana/provisioning/dashboards/cluster.yaml
__grafana_dashboards: /etc/grafana/dashboards
__grafana_sandbox: /etc/systemd/system/grafana-server.service.d/40-sandbox.conf
__grafana_healthy: "python3 -I -c {{ lookup('cluster.core.template', 'healthy.py.j2') | quote }}"

# Grafana has no command that checks its configuration. The command below finds syntax errors. Other errors appear only at startup.
__grafana_check_config: >-
  python3 -I -c 'import configparser, sys; configparser.RawConfigParser(strict=True).read_string(open(sys.argv[1]).read())' %s
__grafana_check_json: python3 -I -m json.tool %s /dev/null

# The files of all dashboards. Dashboards that are not selected are removed.
__grafana_dashboard_files: >-
  {%- set found = [] -%}
  {%- for name, text in lookup('cluster.core.dashboards') | dictsort -%}
  {%- set _ = found.append({'path': __grafana_dashboards ~ '/' ~ name ~ '.json', 'group': __grafana_user, 'mode': '0640',
                            'content': text, 'validate': __grafana_check_json,
                            'state': 'present' if name in grafana_dashboards else 'absent'}) -%}
  {%- endfor -%}
  {{ found }}
