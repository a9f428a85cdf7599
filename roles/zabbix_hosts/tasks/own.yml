---
- name: Write the keys of the agents
  cluster.core.managed_files:
    files:
      - {path: "{{ __zabbix_hosts_keys_file }}", content: "{{ __zabbix_hosts_keys | to_json }}", mode: '0600', secret: true}

- name: Register the hosts in the cluster's Zabbix
  ansible.builtin.command:
    argv: [/usr/bin/python3, -IB, "{{ __zabbix_hosts_program }}", register, "{{ 'look' if ansible_check_mode else 'apply' }}"]
    stdin: "{{ __zabbix_hosts_request | to_json }}"
    removes: "{{ __zabbix_hosts_keys_file }}" # a plan can come before the first run
  register: __zabbix_hosts_changes
  changed_when: __zabbix_hosts_changes.stdout is match('\["') # the program lists what it changes
  check_mode: false
  run_once: true
