---
__san_target_folder: /var/lib/cluster-san
__san_target_config: /etc/rtslib-fb-target/saveconfig.json
# targetctl skips what it cannot set up, and still reports success.
__san_target_healthy: >-
  cd /sys/kernel/config/target/iscsi/{{ san_target_name | quote }}/tpgt_1 && grep -qx 1 enable &&
  test "$(ls lun | wc -l) $(ls np | wc -l) $(find acls -type l | wc -l)" =
  "{{ san_target_luns | length }} {{ san_target_portals | length }} {{ san_target_initiators | map(attribute='luns') | flatten | length }}"
