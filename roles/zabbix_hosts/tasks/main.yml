---
- name: Register the hosts
  ansible.builtin.include_tasks: "{{ 'existing' if zabbix_hosts_api else 'own' }}.yml"
