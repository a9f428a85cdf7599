---
__zabbix_agent_config: /etc/zabbix/zabbix_agent2.conf
__zabbix_agent_key: /etc/zabbix/cluster.psk
__zabbix_agent_drop_in: /etc/systemd/system/zabbix-agent2.service.d/50-cluster.conf
