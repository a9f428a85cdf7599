---
argument_specs:
  main:
    short_description: Run a server and a front end of Zabbix
    options:
      zabbix_server_cluster: {type: str, required: true, description: Name of the cluster.}
      zabbix_server_node: {type: str, required: true, description: Name of this server.}
      zabbix_server_nodes: {type: list, elements: str, required: true, description: Names of all servers. Zabbix forgets others.}
      zabbix_server_address: {type: str, required: true, description: Address from which this server asks the agents.}
      zabbix_server_front_end: {type: str, required: true, description: Address and port of this node's front end.}
      zabbix_server_database:
        type: dict
        required: true
        description: The host, port, schema and account of the database, and the name of the secret with the password.
      zabbix_server_proxies: {type: list, elements: str, description: Addresses whose header X-Forwarded-For is believed.}
      zabbix_server_failover_seconds: {type: int, description: How long the active server is silent before another takes over.}
      zabbix_server_config: {type: str, description: Further lines for zabbix_server.conf.}
      zabbix_server_receivers:
        type: dict
        description: >-
          Receivers of notifications by name. Each has severities, repeat_seconds, and one of webhook (url, token), slack (url, channel)
          and email (to, sender, server, port, tls, user, password). A map with the one key secret stands for that secret's value.
