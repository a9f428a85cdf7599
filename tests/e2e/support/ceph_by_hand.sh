#!/bin/sh
# A minimal Ceph by hand, with the same encryption, as the baseline of a benchmark. Run it on each of three nodes.
# Usage: ceph_by_hand.sh INDEX FSID KEY ADDRESS0 ADDRESS1 ADDRESS2
set -eu
index=$1 fsid=$2 key=$3
shift 3
own=$(echo "$@" | cut -d' ' -f$((index + 1)))
cd "$(mkdir -p /var/tmp/hand/osd && echo /var/tmp/hand)"
cat >ceph.conf <<END
[global]
fsid = $fsid
mon_host = [v2:$1:3301],[v2:$2:3301],[v2:$3:3301]
keyring = $PWD/keyring
run_dir = $PWD
log_file = $PWD/\$name.log
mon_cluster_log_file = $PWD/cluster.log
ms_bind_msgr1 = false
ms_cluster_mode = secure
ms_service_mode = secure
ms_client_mode = secure
bluestore_block_size = 4294967296
[osd]
public_addr = $own
END
for name in mon. client.admin osd.0 osd.1 osd.2; do
  printf '[%s]\nkey = %s\ncaps mon = "allow *"\ncaps osd = "allow *"\ncaps mgr = "allow *"\n' $name "$key"
done >all-keys
sed '/^\[osd/,$d' all-keys >first-keys
cp all-keys keyring
export CEPH_CONF=$PWD/ceph.conf
monmaptool --create --enable-all-features --fsid "$fsid" \
  --addv m0 "[v2:$1:3301]" --addv m1 "[v2:$2:3301]" --addv m2 "[v2:$3:3301]" monmap
ceph-mon --mkfs -i "m$index" --mon-data mon --monmap monmap --keyring first-keys
systemd-run --unit hand-mon --collect -E CEPH_CONF ceph-mon -f -i "m$index" --mon-data "$PWD/mon" --keyring "$PWD/mon/keyring"
uuid=$(cat /proc/sys/kernel/random/uuid)
echo "{\"cephx_secret\": \"$key\"}" | ceph osd new "$uuid" "$index" -i -
ceph-osd -i "$index" --mkfs --osd-uuid "$uuid" --osd-data "$PWD/osd"
systemd-run --unit hand-osd --collect -E CEPH_CONF ceph-osd -f -i "$index" --osd-data "$PWD/osd"
