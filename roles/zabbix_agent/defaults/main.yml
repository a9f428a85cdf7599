---
zabbix_agent_config: ''
