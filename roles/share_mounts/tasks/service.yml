---
- name: Start the mounts at boot
  cluster.core.service_config:
    service: "{{ __share_mounts_anchor }}"

- name: Mount each share
  cluster.core.service_config:
    service: "{{ item['unit'] }}"
    enabled: false # not needed, because cluster-shares.service (previous task) starts the mounts at boot
    healthy: mountpoint -q {{ item['path'] }}
    timeout: 60
  loop: "{{ __share_mounts_units.values() | list }}"
  loop_control:
    label: "{{ item['path'] }}"

- name: Run the service that remounts shares when needed
  cluster.core.service_config:
    service: "{{ __share_mounts_keeper }}"
    restart_config: ["{{ __share_mounts_folder }}/{{ __share_mounts_keeper }}.service", "{{ __share_mounts_program }}"]
    reload: false
    canary: true
