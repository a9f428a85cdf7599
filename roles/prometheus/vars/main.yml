---
__prometheus_service: prometheus
__prometheus_arguments: "{{ lookup('cluster.core.platform', 'options_folder') }}/prometheus"
__prometheus_config: /etc/prometheus/prometheus.yml
__prometheus_rules: /etc/prometheus/cluster-rules.yml
# The configuration refers to the rules file by a glob pattern, because promtool fails if a literal path does not exist.
__prometheus_rules_glob: /etc/prometheus/cluster-rules*.yml
__prometheus_own_rules: /etc/prometheus/own-rules
__prometheus_job_files: /etc/prometheus/own-targets
# Each list has an absent file, so that its directory is cleaned up also if the list has no other entry.
__prometheus_own_rule_files: >-
  {%- set files = [{'path': __prometheus_own_rules ~ '/.none', 'state': 'absent', 'folder': __prometheus_own_rules}] -%}
  {%- for file in prometheus_rule_files -%}
  {%-   set _ = files.append({'path': __prometheus_own_rules ~ '/' ~ file['name'], 'folder': __prometheus_own_rules,
                              'content': lookup('ansible.builtin.file', file['source'], rstrip=false),
                              'validate': 'promtool check rules %s'}) -%}
  {%- endfor -%}
  {{ files }}
__prometheus_credentials: >-
  {%- set files = [{'path': __prometheus_job_files ~ '/.none', 'state': 'absent', 'folder': __prometheus_job_files}] -%}
  {%- for job in prometheus_jobs if job['authority'] is defined -%}
  {%-   set _ = files.append({'path': __prometheus_job_files ~ '/' ~ job['name'] ~ '.pem',
                              'content': lookup('ansible.builtin.file', job['authority'], rstrip=false)}) -%}
  {%- endfor -%}
  {%- for job in prometheus_jobs if job['token'] is defined -%}
  {%-   set _ = files.append({'path': __prometheus_job_files ~ '/' ~ job['name'] ~ '.token', 'group': 'prometheus', 'mode': '0640',
                              'content': lookup('cluster.core.secret', job['token']), 'secret': true}) -%}
  {%- endfor -%}
  {{ files }}
__prometheus_web: /etc/prometheus/web.yml
__prometheus_consoles: /etc/prometheus/consoles
__prometheus_page: /etc/prometheus/consoles/index.html
__prometheus_runbooks: /etc/prometheus/consoles/runbooks.html
__prometheus_data: /var/lib/prometheus/metrics2
__prometheus_sandbox: /etc/systemd/system/prometheus.service.d/40-sandbox.conf
__prometheus_check_page: "python3 -I -c {{ lookup('cluster.core.template', 'check_page.py.j2') | quote }}"
__prometheus_healthy: "python3 -I -c {{ lookup('cluster.core.template', 'healthy.py.j2') | quote }}"
