---
- name: Install the library that creates keys, and the ACME client
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'certificates')
         + (lookup('cluster.core.platform', 'packages', 'certificates/acme') if certificates_acme else []) }}

- name: Issue and renew certificates
  cluster.core.certificates:
    wanted: "{{ certificates_wanted }}"
    scope: "{{ certificates_scope }}"
    life_seconds: "{{ certificates_life_seconds }}"
    unattended_seconds: "{{ certificates_unattended_seconds }}"

- name: Write the program and the units that renew certificates
  cluster.core.managed_files:
    files: "{{ __certificates_files + lookup('cluster.core.program', 'certificates.main', path=__certificates_program) }}"

- name: Run the timer that renews certificates
  cluster.core.service_config:
    service: cluster-renew.timer
    restart_config: [/etc/systemd/system/cluster-renew.timer, /etc/systemd/system/cluster-renew.service]
    reload: false
    canary: true
