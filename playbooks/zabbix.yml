---
- name: Set up Zabbix (agents)
  hosts: zabbix_agent
  gather_facts: true
  become: true
  roles:
    - role: zabbix_agent

- name: Set up Zabbix (servers)
  hosts: zabbix_server
  gather_facts: true
  become: true
  any_errors_fatal: true # no front end may start before the database is prepared
  roles:
    - role: zabbix_server

- name: Set up Zabbix (hosts)
  hosts: zabbix_hosts
  gather_facts: true
  become: true
  roles:
    - role: zabbix_hosts
