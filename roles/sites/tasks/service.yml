---
- name: Run the service that controls the sites
  cluster.core.service_config:
    service: cluster-sites
    restart_config: ["{{ __sites_settings }}", "{{ __sites_program }}", "{{ __sites_unit }}", "{{ sites_certificate }}"]
    reload: false
    healthy: python3 -IB {{ __sites_program }} healthy
    timeout: 60

- name: Write the unit that enforces the leases of shares
  cluster.core.managed_files:
    files:
      - path: "{{ __sites_guard_unit }}"
        content: "{{ lookup('cluster.core.template', 'share-lease.service.j2') }}"
  when: __sites_copies_files

- name: Enforce the leases of shares
  cluster.core.service_config:
    service: cluster-share-lease
    restart_config: ["{{ __sites_program }}", "{{ __sites_guard_unit }}"]
    reload: false
  when: __sites_copies_files

# After this task, a restarted server stays read-only until cluster-sites makes it writable. So the task comes last, when
# cluster-sites is already running. Only Galera needs the task, because servers in the other modes always start read-only.
- name: Make the server start read-only
  cluster.core.managed_files:
    files:
      - path: /etc/mysql/mariadb.conf.d/93-site.cnf
        content: "{{ lookup('cluster.core.template', 'site.cnf.j2') }}"
  when: __sites_has_galera
