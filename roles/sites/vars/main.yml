---
__sites_packages: [python3-pymysql]
__sites_home: /var/lib/cluster-sites
__sites_settings: /etc/cluster/sites.json
__sites_program: /usr/local/lib/cluster/sites
__sites_unit: /etc/systemd/system/cluster-sites.service
__sites_user: cluster_replication # database account for replication
