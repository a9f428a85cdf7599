---
san_initiator: iqn.2005-03.org.open-iscsi:{{ inventory_hostname }}
san_iqn: iqn.2003-01.org.linux-iscsi:cluster
san_portals: []
san_port: 3260
# meta/argument_specs.yml describes the fields.
san_chap: {user: "{{ inventory_hostname }}", secret: "san_chap.{{ inventory_hostname }}", target_user: '', target_secret: ''}
san_luns: []
san_filesystems: []
san_iscsi_options: {}
san_multipath_config: ''
san_metrics_seconds: 0
