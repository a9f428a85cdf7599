---
- name: Install Corosync
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'corosync', *(['corosync/device'] if corosync_quorum_device else [])) }}"

# Corosync's check of its configuration reads the key.
- name: Write the key
  cluster.core.managed_files:
    files:
      - path: /etc/corosync/authkey
        content: "{{ lookup('cluster.core.secret', corosync_secret) }}"
        mode: '0400'
        secret: true

- name: Write the configuration, the units' settings and the programs
  cluster.core.managed_files:
    files: >-
      {{ __corosync_files + lookup('cluster.core.program', 'pacemaker.main', path=__corosync_program)
         + (lookup('cluster.core.program', 'pacemaker.nss', path=__corosync_nss) if corosync_quorum_device else []) }}
  vars:
    __corosync_files:
      - path: /etc/corosync/corosync.conf
        content: "{{ lookup('cluster.core.template', 'corosync.conf.j2') }}"
        validate: corosync -t -c %s
      - path: /etc/systemd/system/corosync.service.d/50-cluster.conf
        content: |
          # Written by cluster.
          [Service]
          # This makes all members read their files.
          ExecReload=/usr/sbin/corosync-cfgtool -R
      - path: /etc/systemd/system/corosync-qdevice.service.d/50-cluster.conf
        content: "{{ lookup('cluster.core.template', 'device.conf.j2') }}"
        state: "{{ 'present' if corosync_quorum_device else 'absent' }}"

- name: Ask whether Corosync can reload its configuration
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'pacemaker.prepare') }}"
    arguments: ["{{ 'links' if ansible_check_mode else 'enter' }}", "{{ corosync_members | to_json }}"]
  register: __corosync_links
  changed_when: (__corosync_links.stdout | default('{}', true) | from_json).stopped | default(false)

# A restart also restarts Pacemaker, which first moves the node's resources away.
# A member that had no quorum cannot wait for one, because the stopped members start only after it.
- name: Run Corosync
  cluster.core.service_config:
    service: corosync
    config: [/etc/corosync/corosync.conf, /etc/systemd/system/corosync.service.d]
    restart_config: "{{ corosync_restart_files }}"
    reload: "{{ __corosync_state.reloadable }}"
    healthy: "{{ 'python3 -IB ' ~ __corosync_program ~ ' rejoined' if __corosync_state.quorum else 'corosync-cmapctl -g totem.version' }}"
    in_use: python3 -IB {{ __corosync_program }} carries
    catch_up: "{{ corosync_catch_up if corosync_catch_up and __corosync_state.quorum else omit }}"
    timeout: 120
    start_last: true
  vars:
    __corosync_state: "{{ __corosync_links.stdout | from_json }}"

- name: Connect to the quorum device
  cluster.core.service_config:
    service: corosync-qdevice
    restart_config:
      - /etc/systemd/system/corosync-qdevice.service.d
      - "{{ corosync_certificate }}"
      - "{{ corosync_authority }}"
    reload: false
    healthy: corosync-qdevice-tool -s | grep 'State:.*Connected' || { echo it does not reach {{ corosync_quorum_device }} >&2; exit 1; }
    timeout: 60
  when: corosync_quorum_device | length > 0
