---
- name: Run the health check
  cluster.core.service_config:
    service: "{{ __doorbell_service }}"
    restart_config: ["{{ __doorbell_unit }}", "{{ __doorbell_socket }}", "{{ __doorbell_program }}"]
    healthy: >- # any response will do, but an open port will not, because systemd holds it
      timeout 5 bash -c 'exec 3<>/dev/tcp/{{ doorbell_address }}/{{ doorbell_port }};
      printf "GET /read HTTP/1.0\r\n\r\n" >&3; grep -q ^HTTP <&3'
    timeout: 60

- name: Run the program that stops a server whose disk is full
  cluster.core.service_config:
    service: "{{ __doorbell_full_disk_service }}"
    restart_config: ["{{ __doorbell_full_disk_unit }}", "{{ __doorbell_full_disk_program }}"]
  when: __doorbell_has_automatic_failover
