---
# The product's files that a group of tests owns. If one of them changes, `make test` runs the group.
#
# An entry with a slash is a pattern of paths, in which `*` also matches slashes. Any other entry is a name, and stands for
# the role, playbook, node programs, plugins, service, control code, topology section and verification of that name.
#
# A group also owns its tests. An example of the conformance suite owns its services and their roles, and a molecule
# scenario its roles. A drill owns what its short form owns. The core groups test the files that every run uses.
conformance/web: [cluster_node/base/*, preparation, packages]
conformance/database: [drill, cluster_cli/operations/drills/*, cluster_cli/control/drill_client.py, mariadb]
conformance/mysql: [mysql]
conformance/mysql84_group: &mysql84 [mysql, tests/conformance/examples/files/mysql84.*]
conformance/mysql84_replication: *mysql84
conformance/replication: [mariadb]
molecule/keepalived: [virtual_ips]
molecule/glusterfs: [nfs_ganesha, share_mounts]
molecule/prometheus: [blackbox_exporter]
molecule/group_replication: [mysql, doorbell]
molecule/replication: [mariadb, doorbell]
e2e/adopt: [cluster_cli/operations/adopt/*, cluster_node/sent/adopt/*]
e2e/adopt_requests: [cluster_cli/operations/adopt/*, cluster_node/sent/adopt/*, load_balancer, haproxy, nginx]
e2e/alerts: [monitoring, prometheus, alertmanager, node_exporter]
e2e/ansible_versions: [cluster_cli/collections/*/plugin_utils/*, PLUGINS/strategy/*, PLUGINS/callback/*]
e2e/backup: &backup
  [backup, backup_source, backup_files, cluster_cli/control/database/restore/*, cluster_cli/operations/backups/*,
   cluster_node/sent/copies.py]
e2e/backup_mysql: *backup
e2e/backup_mysql_replication: *backup
e2e/backup_killed: *backup
e2e/backup_replication: *backup
e2e/backup_s3: *backup
e2e/backup_stores: *backup
e2e/closed_kubernetes: [cluster_cli/operations/bundles/*, cluster_cli/control/kubernetes/*software.py]
e2e/closed_runner: [cluster_cli/operations/runners/*, cluster_cli/commands/on_runner.py]
e2e/bundle: [cluster_cli/operations/bundles/*, cluster_cli/*/bundle*.py, roles/base/tasks/bundle.yml]
e2e/cache_sites: [caches, redis, cluster_cli/control/sites/*]
e2e/caches: [caches, redis, memcached]
e2e/canary: [cluster_cli/security/*, cluster_cli/runs/runner.py, cluster_cli/runs/history/*, cluster_cli/runs/report/*]
e2e/changes:
  [service_config, undo, upgrade, cluster_cli/operations/rolling/*, cluster_cli/operations/upgrade/*,
   cluster_cli/operations/down.py, cluster_cli/runs/*, cluster_cli/nodes/*, sent, cluster_cli/providers/*]
e2e/configurations: [load_balancer, haproxy, nginx]
e2e/coordination: [coordination, etcd, zookeeper]
e2e/database_changes: [database, cluster_cli/operations/rolling/*]
e2e/databases: [database, galera, group_replication, replication, doorbell, haproxy]
e2e/databases_mysql: [database, replication, mysql]
e2e/ceph: [ceph, cluster_cli/*/ceph*, cluster_cli/operations/rolling/disks.py, cluster_cli/commands/disk.py]
e2e/ceph_data: [cluster_node/ceph/*, cluster_node/share_mounts/cephfs.py, cluster_cli/services/ceph/stores.py]
e2e/delayed: [replication]
e2e/disk_drills: &drills [cluster_*/*drill*, cluster_cli/control/faults.py]
e2e/disks: [mounts, cluster_cli/contract/mount*, cluster_cli/*/disks.py]
e2e/dnf: [packages, preparation, cluster_cli/platforms/dnf_repositories.py, cluster_cli/operations/additional_python.py]
e2e/drains: [keepalived, virtual_ips]
e2e/drbd: [drbd, cluster_cli/*/pacemaker/drbd*, cluster_cli/*/disks.py, cluster_cli/control/pacemaker/files.py]
e2e/drills: [cluster_*/*drill*, cluster_cli/control/faults.py, cluster_cli/operations/bench/*]
e2e/drills_mysql: *drills
e2e/drills_replication: *drills
e2e/drills_shipping: [cluster_*/*drill*, cluster_cli/control/logs/*]
e2e/existing_databases: &existing [cluster_cli/operations/existing/*, cluster_node/sent/existing/*, undo]
e2e/existing_servers: *existing
e2e/existing_services: *existing
e2e/existing_time: [ntp, base, preparation]
e2e/fencing: [fencing, cluster_cli/*/pacemaker/fenc*, cluster_cli/providers/containers/controllers/*]
e2e/first: [keepalived, virtual_ips, haproxy, cluster_cli/operations/plan*, cluster_cli/operations/up.py, cluster_cli/runs/*]
e2e/first_release: &takeover
  [managed_files, service_config, cluster_cli/runs/node_state/*, cluster_node/sent/state.py, cluster_cli/security/*]
e2e/fleet: [cluster_cli/operations/fleet/*, cluster_cli/commands/*fleet.py, cluster_cli/render/designs.py]
e2e/former_accounts: [caches, redis, cluster_node/database/*, former_accounts, PLUGINS/modules/*_accounts.py]
e2e/full_template: [cluster_cli/templates/topologies/full.yml]
e2e/hadoop: [hadoop]
e2e/shared_nodes: [cluster_cli/services/spark/network.py, cluster_cli/services/coordination/engines.py, roles/opensearch/templates/*]
e2e/templates: [cluster_cli/templates/topologies/*]
e2e/ipsec: [ipsec, cluster_cli/contract/tunnels.py]
e2e/kernel_firewalls: [ipsec, cluster_cli/services/firewall/variables.py, roles/firewall/templates/*]
e2e/hadoop_data: [hadoop]
e2e/host_systems: [ssh_trust, access, login_files, audit, selinux, roles/logs/*launcher*]
e2e/identity: [identity, cluster_cli/*/identity.py, cluster_node/sent/identity.py, cluster_cli/nodes/lock/*]
e2e/killed_drills: *drills
e2e/listed_machines: [cluster_cli/operations/machine_lists/*]
e2e/kubernetes: &kubernetes [kubernetes, cluster_cli/*/kubernetes*, cluster_cli/providers/containers/nesting.py]
e2e/kubernetes_data: *kubernetes
e2e/kubernetes_machines: *kubernetes
e2e/kubernetes_recovery: *kubernetes
e2e/kubernetes_speed: *kubernetes
e2e/log_search: [opensearch, cluster_node/logs/*, cluster_cli/operations/logs/*]
e2e/load_weights: [load_agent, roles/lvs/templates/weight.sh.j2]
e2e/logins: [ssh_trust, access, login_files]
e2e/lost_data_nodes: [cluster_cli/contract/stores.py, cluster_cli/contract/backed_up.py]
e2e/lvs: [lvs, lvs_server, cluster_cli/services/load_balancer/lvs/*]
e2e/machine_drills: *drills
e2e/mixed_sites: &sites [sites, distance]
e2e/monitoring: [monitoring, prometheus, alertmanager, node_exporter, blackbox_exporter, grafana]
e2e/names: [base, preparation]
e2e/neighbours: [firewall, cluster_node/firewalls/*, cluster_cli/operations/existing/firewalls.py]
e2e/networks: [network, firewall, cluster_node/firewalls/*]
e2e/nfs_kerberos: [shares, nfs_ganesha]
e2e/node_kinds: [cluster_cli/operations/rolling/*, cluster_cli/render/node_edits/*]
e2e/opentofu_cluster: [cluster_cli/providers/virtual/*, cluster_cli/*/opentofu*]
e2e/own_alerts: [monitoring, alertmanager]
e2e/own_kernel: [cluster_cli/providers/containers/*, cluster_cli/contract/kernels.py]
e2e/pacemaker: [pacemaker, corosync]
e2e/pacemaker_faults: [pacemaker, corosync, fencing]
e2e/parallel_stages: [cluster_cli/runs/schedule.py]
e2e/php: [web]
e2e/playbooks: [cluster_cli/*/playbook*.py]
e2e/provider_libvirt: [cluster_cli/providers/virtual/*, cluster_cli/providers/libvirt/*]
e2e/provider_opentofu: [cluster_cli/providers/virtual/*, cluster_cli/providers/opentofu/*]
e2e/provider_vsphere: [cluster_cli/providers/virtual/*, cluster_cli/providers/vsphere/*]
e2e/random_drills: *drills
e2e/release_upgrade: [upgrade, cluster_cli/operations/upgrade/*]
e2e/published: [web, pages]
e2e/rehearse: [cluster_cli/operations/rehearsal/*, cluster_cli/commands/rehearse.py]
e2e/repositories: [cluster_cli/*/repositor*.py, roles/base/*/repositor*]
e2e/runners: [cluster_cli/*/runners*, cluster_cli/commands/on_runner.py, cluster_cli/commands/runner_job.py]
e2e/san: [san, san_target, mounts, cluster_cli/*/pacemaker/fenc*]
e2e/second_release: *takeover
e2e/third_release: *takeover
e2e/access_takeover: [cluster_cli/operations/existing/clients.py, cluster_node/glusterfs/management.py]
e2e/server_systems: [cluster_cli/platforms/*, tests/server_files.py]
e2e/share_sites: [shares, cluster_node/sites/shares/*]
e2e/share_releases: [glusterfs]
e2e/shares: [shares, glusterfs, nfs_ganesha, share_mounts]
e2e/shop: [inventories/shop/*, applications, application_settings, web]
e2e/sites: *sites
e2e/slurm: &slurm [slurm, slurm_controller, slurm_compute, cluster_cli/*/slurm*, cluster_cli/operations/bench/compute.py]
e2e/slurm_jobs: *slurm
e2e/slurm_machines: *slurm
e2e/small: [access, ssh_trust, audit, logs, firewall, cluster_cli/security/access/*, cluster_cli/operations/logs/*]
e2e/spark: [spark]
e2e/standby: [standby, spare]
e2e/start_empty: [cluster_cli/operations/existing/*empty*, cluster_node/sent/existing/stores.py]
e2e/stopped_lab: [cluster_cli/providers/*]
e2e/zabbix: [zabbix, zabbix_agent, zabbix_server, zabbix_hosts]
e2e/tls: [certificates, cluster_cli/security/certificates/*, cluster_cli/operations/acme_certificates.py]
e2e/traffic: [load_balancer, haproxy, nginx]
e2e/tune:
  [cluster_cli/operations/tune/*, cluster_cli/commands/*tune.py, cluster_node/sent/access_times.py, cluster_node/sent/database_load.py]
e2e/unattended:
  [certificates, hardening, cluster_node/base/turns.py, cluster_node/base/declared_services.py, cluster_cli/operations/acme_certificates.py]
e2e/wheel: [./pyproject.toml, cluster_cli/base/paths.py]
