---
__blackbox_exporter_service: prometheus-blackbox-exporter
__blackbox_exporter_arguments: "{{ lookup('cluster.core.platform', 'options_folder') }}/prometheus-blackbox-exporter"
__blackbox_exporter_config: /etc/prometheus/blackbox.yml
__blackbox_exporter_sandbox: /etc/systemd/system/prometheus-blackbox-exporter.service.d/40-sandbox.conf
__blackbox_exporter_healthy: "python3 -I -c {{ lookup('cluster.core.template', 'healthy.py.j2') | quote }}"
