---
zabbix_server_proxies: []
zabbix_server_failover_seconds: 30
zabbix_server_config: ''
zabbix_server_receivers: {}
