---
__ceph_folder: /var/lib/cluster-ceph
__ceph_units: /etc/systemd/system
__ceph_program: /usr/local/lib/cluster/ceph
__ceph_command: /usr/bin/python3 -IB /usr/local/lib/cluster/ceph
__ceph_stand_in: /usr/local/lib/cluster/ceph-manager
__ceph_seconds: 300 # for a start
__ceph_patience: 600 # without progress
__ceph_source: "{{ lookup('cluster.core.program', 'ceph.main') }}"
__ceph_state: "{{ __ceph_found.stdout | from_json }}"
__ceph_fsid: "{{ lookup('cluster.core.secret', 'ceph_fsid') }}"
__ceph_servers: "{{ ceph_layout.daemons.values() | flatten | unique }}"
__ceph_is_first: "{{ ceph_node == __ceph_servers | select('in', ansible_play_hosts) | first }}"
__ceph_gateways: "{{ ceph_layout.daemons.rgw | select('in', ansible_play_hosts) }}"
__ceph_mounted: "{{ ceph_images | selectattr('directory', 'defined') }}"
__ceph_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units('cluster-ceph-metrics', ceph_metrics_seconds) }}

# A cluster is new only if all its servers say so. One that was not asked may have data.
__ceph_is_new: >-
  {%- set signs = [] -%}
  {%- for name in __ceph_servers -%}
  {%-   set found = hostvars[name]['__ceph_found']['stdout'] | default('{"fsid": "unknown"}') | from_json -%}
  {%-   set _ = signs.append(found.fsid | length > 0 or __ceph_fsid in found.disk_fsids) -%}
  {%- endfor -%}
  {{ signs is not any }}

# The disks of each node that stores data, as far as it was asked. A node that leaves keeps none.
__ceph_listed_disks: >-
  {%- set listed = {} -%}
  {%- for name in ceph_layout.daemons.osd if hostvars[name]['__ceph_found']['stdout'] is defined -%}
  {%-   set disks = (hostvars[name]['__ceph_found']['stdout'] | from_json).disks -%}
  {%-   set _ = listed.update({name: [] if name in cluster_leaving_nodes | default([]) else disks}) -%}
  {%- endfor -%}
  {{ listed }}

__ceph_settings:
  node: "{{ ceph_node }}"
  address: "{{ ceph_address }}"
  gateway: "{{ ceph_gateway }}"
  daemons: "{{ ceph_daemons }}"
  disks: "{{ ceph_disks }}"
  leaving: "{{ ceph_node in cluster_leaving_nodes | default([]) }}"
  cluster: "{{ ceph_layout | combine({'monitors': ceph_monitors}) }}"
__ceph_arguments: >-
  {{ [__ceph_settings | combine({'is_new': __ceph_is_new, 'is_first': __ceph_is_first}) | to_json]
     + (['--check'] if ansible_check_mode else []) }}

# ceph.conf is not among these files: daemons learn of new monitors from the cluster.
__ceph_read_at_start:
  mon: ["{{ __ceph_units }}/cluster-ceph-mon.service", "{{ __ceph_folder }}/mon.start-options"]
  osd: ["{{ __ceph_units }}/cluster-ceph-osd@.service", "{{ __ceph_folder }}/osd.start-options"]
  mgr: ["{{ __ceph_units }}/cluster-ceph-mgr.service", "{{ __ceph_folder }}/mgr.start-options", "{{ __ceph_folder }}/mgr.keyring"]
  mds: ["{{ __ceph_units }}/cluster-ceph-mds.service", "{{ __ceph_folder }}/mds.start-options", "{{ __ceph_folder }}/mds.keyring"]
  rgw:
    - "{{ __ceph_units }}/cluster-ceph-rgw.service"
    - "{{ __ceph_folder }}/rgw.start-options"
    - "{{ __ceph_folder }}/rgw.keyring"
    - "{{ ceph_certificate }}"
