---
- name: Install the KDC
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'kdc') }}"

- name: Write the principals and the unit
  cluster.core.managed_files:
    files: "{{ __kdc_files + __kdc_drop_ins }}"

- name: Run the KDC
  cluster.core.service_config:
    service: cluster-kdc
    restart_config: "{{ __kdc_files | map(attribute='path') }}"
    reload: false
    healthy: ss -Hltn 'sport = :88' | grep -q .
    timeout: 120
