---
__drbd_program: /usr/local/lib/cluster/drbd
__drbd_handler: /usr/local/lib/cluster/drbd-handler
__drbd_handlers: /usr/lib/drbd
__drbd_folder: /var/lib/cluster-drbd
__drbd_source: "{{ lookup('cluster.core.program', 'drbd.create') }}"
# The disks of a drained node are left alone, so that a node with a broken disk can be drained.
__drbd_active: "{{ ([] if drbd_drained else drbd_resources) | to_json }}"

# Give up on a silent peer after 8 s, but bear a pause of 3 s. The timeouts are in tenths of a second.
__drbd_net_options: {ping-int: 5, ping-timeout: 30, connect-int: 5, timeout: 45}
# With the default of 50 kB under way, a resync is slow on a fast network.
__drbd_disk_options: {c-fill-target: 1M}
__drbd_events:
  fence-peer: fence-peer
  unfence-peer: unfence-peer
  after-resync-target: unfence-peer
  split-brain: split-brain
  before-resync-source: before-resync
  before-resync-target: before-resync

__drbd_files: >-
  {%- set files = [{'path': __drbd_handler, 'content': lookup('cluster.core.template', 'handler.sh.j2'), 'mode': '0755'}] -%}
  {%- for path in (__drbd_checked.stdout | from_json).left_over -%}
  {%- set _ = files.append({'path': path, 'state': 'absent'}) -%}
  {%- endfor -%}
  {%- for item in drbd_resources -%}
  {%- set _ = files.append({
    'path': '/etc/drbd.d/cluster-' ~ item.name ~ '.res', 'mode': '0600', 'secret': true, 'validate': 'drbdadm -c %s sh-nop',
    'content': lookup('cluster.core.template', 'resource.res.j2', template_vars={'item': item}),
  }) -%}
  {%- endfor -%}
  {{ files }}
