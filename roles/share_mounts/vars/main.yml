---
__share_mounts_anchor: cluster-shares
__share_mounts_keeper: cluster-share-mounts
__share_mounts_folder: /etc/systemd/system
__share_mounts_settings: /etc/cluster/share-mounts.json
__share_mounts_program: /usr/local/lib/cluster/share-mounts

__share_mounts_clients: "{{ share_mounts_list | map(attribute='client', default='glusterfs') | unique }}"

__share_mounts_paths: "{{ share_mounts_list | items2dict(key_name='path', value_name='name') }}"

# The path, the unit and the servers of each share. systemd derives the name of a mount unit from its path (systemd-escape(1)).
__share_mounts_units: >-
  {%- set found = {} -%}
  {%- for share in share_mounts_list -%}
  {%-   set unit = share['path'][1:] | replace('-', '\\x2d') | replace('/', '-') ~ '.mount' -%}
  {%-   set _ = found.update({share['name']: {'path': share['path'], 'unit': unit, 'servers': share['servers']}}) -%}
  {%- endfor -%}
  {{ found }}

__share_mounts_unit_files: >-
  {%- set found = [] -%}
  {%- for share in share_mounts_list -%}
  {%-   set _ = found.append({'path': __share_mounts_folder ~ '/' ~ __share_mounts_units[share['name']]['unit'],
                              'content': lookup('cluster.core.template', 'share.mount.j2', template_vars={'share': share})}) -%}
  {%- endfor -%}
  {{ found }}

# Units of shares that the node no longer mounts.
__share_mounts_leftovers: "{{ (__share_mounts_points.stdout | from_json).leftovers }}"
__share_mounts_removed: >-
  {%- set found = [] -%}
  {%- for unit in __share_mounts_leftovers -%}
  {%-   set _ = found.append({'path': __share_mounts_folder ~ '/' ~ unit, 'state': 'absent'}) -%}
  {%- endfor -%}
  {{ found }}
