---
__prometheus_packages: [prometheus]
__prometheus_service: prometheus
__prometheus_arguments: /etc/default/prometheus
__prometheus_config: /etc/prometheus/prometheus.yml
__prometheus_rules: /etc/prometheus/cluster-rules.yml
# The configuration refers to the rules file by a glob pattern, because promtool fails if a literal path does not exist.
__prometheus_rules_glob: /etc/prometheus/cluster-rules*.yml
__prometheus_web: /etc/prometheus/web.yml
__prometheus_consoles: /etc/prometheus/consoles
__prometheus_page: /etc/prometheus/consoles/index.html
__prometheus_data: /var/lib/prometheus/metrics2
__prometheus_sandbox: /etc/systemd/system/prometheus.service.d/40-sandbox.conf
__prometheus_check_page: "python3 -I -c {{ lookup('cluster.core.template', 'check_page.py.j2') | quote }}"
__prometheus_healthy: "python3 -I -c {{ lookup('cluster.core.template', 'healthy.py.j2') | quote }}"
