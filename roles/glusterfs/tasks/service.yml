---
- name: Run GlusterFS
  cluster.core.service_config:
    service: glusterd
    restart_config: ["{{ __glusterfs_config }}", "{{ __glusterfs_drop_in }}"]
    reload: false
    healthy: "{{ __glusterfs_command }} check"
    # A restart stops this node's bricks. If a share depends on one of these bricks, the restart is postponed to a later run.
    keep_running_if: "! {{ __glusterfs_command }} check_others"
    timeout: 60

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __glusterfs_reporter }}"
    restart_config: "{{ __glusterfs_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: glusterfs_metrics_seconds > 0
