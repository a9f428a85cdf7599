"""Programs for Zabbix. The control machine uses some of them, too, if the user has a Zabbix of their own."""
