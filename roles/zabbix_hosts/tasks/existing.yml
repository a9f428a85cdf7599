---
- name: Register the hosts in your Zabbix
  cluster.core.zabbix_hosts:
    url: "{{ zabbix_hosts_api['url'] }}"
    token: "{{ lookup('cluster.core.secret', zabbix_hosts_api['secret']) }}"
    authority: "{{ zabbix_hosts_api['authority'] }}"
    request: "{{ __zabbix_hosts_request }}"
    keys: "{{ __zabbix_hosts_keys }}"
  run_once: true
