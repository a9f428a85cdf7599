---
__alertmanager_service: prometheus-alertmanager
__alertmanager_arguments: "{{ lookup('cluster.core.platform', 'options_folder') }}/prometheus-alertmanager"
__alertmanager_config: /etc/prometheus/alertmanager.yml
__alertmanager_web_config: /etc/prometheus/alertmanager-web.yml
__alertmanager_gossip_config: /etc/prometheus/alertmanager-gossip.yml
__alertmanager_data: /var/lib/prometheus/alertmanager
__alertmanager_sandbox: /etc/systemd/system/prometheus-alertmanager.service.d/40-sandbox.conf
__alertmanager_healthy: "python3 -I -c {{ lookup('cluster.core.template', 'healthy.py.j2') | quote }}"
# Alertmanagers take turns to send a notification, and this is the time between two turns. All turns must fit into one group interval.
# Otherwise the last Alertmanager can report an alert as firing after the first one has reported it as resolved.
__alertmanager_peer_timeout_ms: "{{ [15000, alertmanager_group_interval_seconds * 1000 // (alertmanager_peers | length + 1)] | min }}"
# Rules by which one alert suppresses others. While an alert that matches `source` fires, no notifications are sent for alerts
# that match `target`. This applies only if both alerts have the same values for the labels in `equal`.
__alertmanager_inhibit_rules:
  - {source: 'alertname="NodeDown"', target: 'alertname!="NodeDown"', equal: [instance]}
  - {source: 'alertname="DiskFull"', target: 'alertname="DiskFilling"', equal: [instance, mountpoint]}
  - {source: 'alertname="VirtualIpUnheld"', target: 'alertname="FrontendFailing"', equal: [address]}
  - {source: 'alertname="BackendEmpty"', target: 'alertname="FrontendFailing"', equal: [balancer, proxy]}
  - source: 'alertname="CertificateAlmostExpired"'
    target: 'alertname="CertificateExpiring"'
    equal: [instance, certificate]
