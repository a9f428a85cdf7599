---
__mounts_source: "{{ lookup('cluster.core.program', 'mounts.prepare') }}"
__mounts_state: "{{ __mounts_checked.stdout | from_json }}"

__mounts_files: >-
  {%- set files = [] -%}
  {%- for path in __mounts_state.left_over -%}
  {%- set _ = files.append({'path': path, 'state': 'absent'}) -%}
  {%- endfor -%}
  {%- for mount in __mounts_state.mounts -%}
  {%- set texts = {mount.unit: 'unit.mount.j2'} -%}
  {%- set _ = texts.update({mount.escaped ~ '.device.d/50-cluster.conf': 'device.conf.j2'} if mount.provider | default('') else {}) -%}
  {%- for name, template in texts.items() -%}
  {%- set _ = files.append({
    'path': '/etc/systemd/system/' ~ name, 'content': lookup('cluster.core.template', template, template_vars={'mount': mount}),
  }) -%}
  {%- endfor -%}
  {%- for path in mount.drop_ins -%}
  {%- set _ = files.append({'path': path, 'content': lookup('cluster.core.template', 'needs.conf.j2', template_vars={'mount': mount})}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ files }}
