---
- name: Run the health check
  cluster.core.service_config:
    service: "{{ __doorbell_service }}"
    restart_config: ["{{ __doorbell_unit }}", "{{ __doorbell_program }}"]
    healthy: timeout 1 bash -c '</dev/tcp/{{ doorbell_address }}/{{ doorbell_port }}'
    timeout: 60

- name: Run the program that stops a server whose disk is full
  cluster.core.service_config:
    service: "{{ __doorbell_full_disk_service }}"
    restart_config: ["{{ __doorbell_full_disk_unit }}", "{{ __doorbell_full_disk_program }}"]
  when: __doorbell_has_automatic_failover
