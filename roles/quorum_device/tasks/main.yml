---
- name: Install the quorum device
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'quorum_device') }}"

- name: Write the unit's settings and the program
  cluster.core.managed_files:
    files: "{{ __quorum_device_files + lookup('cluster.core.program', 'pacemaker.nss', path='/usr/local/lib/cluster/corosync-nss') }}"
  vars:
    __quorum_device_files:
      - path: /etc/systemd/system/corosync-qnetd.service.d/50-cluster.conf
        content: "{{ lookup('cluster.core.template', 'drop-in.conf.j2') }}"

- name: Run the quorum device
  cluster.core.service_config:
    service: corosync-qnetd
    restart_config: [/etc/systemd/system/corosync-qnetd.service.d, "{{ quorum_device_certificate }}", "{{ quorum_device_authority }}"]
    reload: false
    healthy: corosync-qnetd-tool -s
