---
zabbix_hosts_api: {}
zabbix_hosts_proxy: ''
