---
# The interfaces, reduced to the fields that cluster.core.network needs.
__network_interfaces: >-
  {%- set rows = [] -%}
  {%- for row in network_interfaces -%}
  {%-   set _ = rows.append({'name': row['name'], 'kind': row['kind'], 'addresses': row['addresses'],
                            'dhcp': row['dhcp'], 'routes': row['routes']}) -%}
  {%- endfor -%}
  {{ rows }}

# Contents of the systemd-networkd files, by file name.
__network_files: >-
  {%- set files = {} -%}
  {%- for row in network_interfaces -%}
  {%-   set name = '05-cluster-' ~ row['name'] -%}
  {%-   set _ = files.update({name ~ '.network':
            lookup('cluster.core.template', 'interface.network.j2', template_vars={'interface': row})}) -%}
  {%-   if row['kind'] != 'physical' -%}
  {%-     set _ = files.update({name ~ '.netdev':
              lookup('cluster.core.template', 'interface.netdev.j2', template_vars={'interface': row})}) -%}
  {%-   endif -%}
  {%- endfor -%}
  {{ files }}
