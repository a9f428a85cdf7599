"""Zabbix: agents on all nodes, their hosts in Zabbix, and optionally the servers and the front end."""
