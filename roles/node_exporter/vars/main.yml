---
__node_exporter_service: prometheus-node-exporter
__node_exporter_arguments: "{{ lookup('cluster.core.platform', 'options_folder') }}/prometheus-node-exporter"
__node_exporter_web: /etc/prometheus/node-exporter-web.yml
__node_exporter_sandbox: /etc/systemd/system/prometheus-node-exporter.service.d/40-sandbox.conf
__node_exporter_metrics_folder: /var/lib/prometheus/node-exporter
__node_exporter_program: /usr/local/lib/cluster/metrics
__node_exporter_old_program: /usr/local/lib/cluster/metrics.py # from earlier versions; the role removes it
__node_exporter_program_unit: /etc/systemd/system/cluster-metrics.service
__node_exporter_settings: /etc/cluster/metrics.json
__node_exporter_digests: /var/lib/cluster/files.json # digests of all files that cluster.core.managed_files has written

# Mount points to leave out of the metrics, because they are not disks of the node. They include the mounts of containers that run
# on the node. If the node itself is a container, they also include the mounts that the container engine adds.
__node_exporter_excluded_mount_points: ^/(dev|proc|run|sys|etc/.+|var/lib/docker/.+|var/lib/containers/storage/.+)($|/)
__node_exporter_excluded_file_systems: >-
  ^(autofs|binfmt_misc|bpf|cgroup2?|configfs|debugfs|devpts|devtmpfs|fusectl|hugetlbfs|iso9660|mqueue|nsfs|proc|procfs|pstore|rpc_pipefs|securityfs|selinuxfs|squashfs|sysfs|tmpfs|tracefs)$
# Only the collectors that alerts, dashboards and forecasts use. Enabling all collectors would give four times as many metrics.
__node_exporter_collectors:
  [cpu, diskstats, filefd, filesystem, loadavg, meminfo, netdev, pressure, stat, textfile, time, uname, vmstat]
