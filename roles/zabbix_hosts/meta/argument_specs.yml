---
argument_specs:
  main:
    short_description: Register the nodes in Zabbix
    options:
      zabbix_hosts_cluster: {type: str, required: true, description: The value of the tag that marks the hosts as this cluster's.}
      zabbix_hosts_wanted:
        type: list
        elements: dict
        required: true
        description: >-
          The hosts, each with host, groups, templates and macros. One with an agent also has node, address, port, and secret,
          the name of the secret with its key.
      zabbix_hosts_api:
        type: dict
        description: The url of your own Zabbix, the name of the secret with a token, and the file of its authority. Empty for none.
      zabbix_hosts_proxy: {type: str, description: Name of the proxy that watches the hosts. Empty for none.}
