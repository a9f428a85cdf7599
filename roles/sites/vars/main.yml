---
# Whether this node stores a GlusterFS brick of a share with two sites.
__sites_copies_files: >-
  {{ sites_shares | map(attribute='nodes') | flatten | selectattr('name', 'eq', sites_node) | selectattr('site') | list | length > 0 }}
__sites_home: /var/lib/cluster-sites
__sites_galera_folder: /var/lib/cluster-sites-galera # see cluster_node/sites/group_id.py
__sites_has_galera: "{{ sites_pairs | selectattr('secret') | selectattr('mode', 'eq', 'galera') | list | length > 0 }}"
__sites_settings: /etc/cluster/sites.json
__sites_program: /usr/local/lib/cluster/sites
__sites_unit: /etc/systemd/system/cluster-sites.service
__sites_guard_unit: /etc/systemd/system/cluster-share-lease.service
__sites_user: cluster_replication # database account for replication
