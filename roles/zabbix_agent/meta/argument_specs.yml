---
argument_specs:
  main:
    short_description: Run the agent of Zabbix
    options:
      zabbix_agent_host: {type: str, required: true, description: Name of the host in Zabbix. It is also the identity of the key.}
      zabbix_agent_servers: {type: list, elements: str, required: true, description: Addresses of the servers or the proxy.}
      zabbix_agent_secret: {type: str, required: true, description: Name of the secret with the pre-shared key.}
      zabbix_agent_config: {type: str, description: Further lines for zabbix_agent2.conf.}
