---
__zabbix_hosts_program: /usr/local/lib/cluster/zabbix
__zabbix_hosts_keys_file: /etc/cluster/zabbix-keys.json
__zabbix_hosts_secrets: "{{ zabbix_hosts_wanted | selectattr('secret', 'defined') | map(attribute='secret') }}"
__zabbix_hosts_keys: "{{ dict(__zabbix_hosts_secrets | zip(query('cluster.core.secret', *__zabbix_hosts_secrets))) }}"
__zabbix_hosts_request: {cluster: "{{ zabbix_hosts_cluster }}", hosts: "{{ zabbix_hosts_wanted }}", proxy: "{{ zabbix_hosts_proxy }}"}
