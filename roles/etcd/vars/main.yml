---
__etcd_program: /usr/local/lib/cluster/etcd
__etcd_settings: /etc/cluster/etcd/settings.json
__etcd_environment: /etc/cluster/etcd/etcd.env
__etcd_drop_ins: /etc/systemd/system/etcd.service.d
__etcd_defragment_unit: cluster-etcd-defragment

__etcd_copy_certificate: >-
  /usr/bin/install -m 0400 -o etcd -g etcd -t %t/cluster-etcd {{ etcd_certificate }}/cert.pem {{ etcd_certificate }}/key.pem

# Fails if etcd is running before this role has written its drop-in. Such an etcd was not set up by `cluster`.
__etcd_refuse_unmanaged_server: >-
  sh -c 'test -e {{ __etcd_drop_ins }}/50-cluster.conf || ! systemctl -q is-active etcd ||
  { echo "etcd is already running on this node. Use another node, or stop etcd with: systemctl disable --now etcd" >&2; exit 1; }'
