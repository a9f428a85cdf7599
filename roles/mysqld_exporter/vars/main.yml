---
__mysqld_exporter_service: prometheus-mysqld-exporter
__mysqld_exporter_arguments: "{{ lookup('cluster.core.platform', 'options_folder') }}/prometheus-mysqld-exporter"
__mysqld_exporter_web: /etc/prometheus/mysqld-exporter-web.yml
__mysqld_exporter_client: /etc/prometheus/mysqld-exporter.cnf
__mysqld_exporter_sandbox: /etc/systemd/system/prometheus-mysqld-exporter.service.d/40-sandbox.conf
__mysqld_exporter_disabled_collectors: [info_schema.innodb_cmp, info_schema.innodb_cmpmem, info_schema.query_response_time]
