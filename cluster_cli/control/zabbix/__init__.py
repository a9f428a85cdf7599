"""Act on a running Zabbix."""
