---
__lvs_server_settings: /etc/cluster/lvs/server.json
__lvs_server_program: /usr/local/lib/cluster/lvs-server
__lvs_server_run: /usr/bin/python3 -IB {{ __lvs_server_program }}
__lvs_server_unit: /etc/systemd/system/cluster-lvs-server.service
__lvs_server_files:
  - path: "{{ __lvs_server_settings }}"
    content: "{{ {'address': lvs_server_address, 'services': lvs_server_services} | to_nice_json }}\n"
  - {path: "{{ __lvs_server_unit }}", content: "{{ lookup('cluster.core.template', 'cluster-lvs-server.service.j2') }}"}
