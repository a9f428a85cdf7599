---
- name: Write the program and its units
  cluster.core.managed_files:
    files: "{{ lookup('cluster.core.program', 'load_agent.main', path=__load_agent_program) + __load_agent_units }}"

- name: Run the agent
  cluster.core.service_config:
    service: cluster-load-agent
    restart_config: "{{ __load_agent_units | map(attribute='path') + [__load_agent_program] }}"
    healthy: timeout 5 bash -c 'exec 3<>/dev/tcp/{{ load_agent_address }}/{{ load_agent_port }}; echo 100 >&3; grep -qx 100% <&3'
    timeout: 60
