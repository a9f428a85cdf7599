---
__load_agent_program: /usr/local/lib/cluster/load-agent
__load_agent_units:
  - path: /etc/systemd/system/cluster-load-agent.service
    content: "{{ lookup('cluster.core.template', 'load-agent.service.j2') }}"
  - path: /etc/systemd/system/cluster-load-agent.socket
    content: "{{ lookup('cluster.core.template', 'load-agent.socket.j2') }}"
