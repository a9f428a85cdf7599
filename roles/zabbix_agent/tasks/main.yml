---
- name: Install the agent
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'zabbix_agent') }}"

- name: Write the key and the configuration
  cluster.core.managed_files:
    files:
      - path: "{{ __zabbix_agent_key }}"
        content: "{{ lookup('cluster.core.secret', zabbix_agent_secret) }}\n"
        group: zabbix
        mode: '0640'
        secret: true
      - path: "{{ __zabbix_agent_config }}"
        content: "{{ lookup('cluster.core.template', 'zabbix_agent2.conf.j2') }}"
        validate: zabbix_agent2 -c %s -t agent.ping
      - path: "{{ __zabbix_agent_drop_in }}"
        content: "# Written by cluster.\n[Unit]\nStartLimitIntervalSec=0\n\n[Service]\nRestart=always\nRestartSec=2s\n"

- name: Run the agent
  cluster.core.service_config:
    service: zabbix-agent2
    restart_config: ["{{ __zabbix_agent_config }}", "{{ __zabbix_agent_key }}", "{{ __zabbix_agent_drop_in }}"]
    reload: false
    healthy: bash -c 'true </dev/tcp/127.0.0.1/10050'
    timeout: 30
    canary: true
