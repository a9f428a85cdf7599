#!/bin/sh
# Installs an S3 store on this node: OpenStack Swift from Debian's packages, with TLS. It checks signatures, clocks and quotas.
# Usage: make.sh ACCOUNT USER BUCKET, with the secret access key on standard input. The id of the access key is ACCOUNT:USER.
# server.pem and server.key are in the same directory as this file.
set -eu
account=$1 user=$2 bucket=$3
read -r key
cd "$(dirname "$0")"
umask 027

# The packages must not start their services before they are configured. Stubs also save the time to enable the many
# services that are not needed, and to compile the many modules that Swift depends on but does not import.
stubs=$(mktemp -d)
for program in deb-systemd-helper deb-systemd-invoke invoke-rc.d update-rc.d py3compile; do
    ln -s /bin/true "$stubs/$program"
done
DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends -o DPkg::Path="$stubs:$PATH" \
    curl memcached swift-account swift-container swift-object swift-proxy >/dev/null
rm -r "$stubs"

conf=/etc/swift
printf '[swift-hash]\nswift_hash_path_suffix = a\nswift_hash_path_prefix = b\n' >$conf/swift.conf
install -d -o swift -g swift /srv/node/d1
umask 022
python3 - <<END # also compiles the modules of the servers, which cannot write bytecode
import swift.account.server, swift.container.server, swift.obj.server, swift.proxy.server
from swift.common.ring import RingBuilder
for port, kind in enumerate(("account", "container", "object"), 6200):
    builder = RingBuilder(2, 1, 1)
    builder.add_dev({"region": 1, "zone": 1, "ip": "127.0.0.1", "port": port, "device": "d1", "weight": 1,
                     "replication_ip": "127.0.0.1", "replication_port": port})
    builder.rebalance()
    builder.get_ring().save(f"$conf/{kind}.ring.gz")
END
umask 027
port=6200
for kind in account container object; do
    cat >$conf/$kind-server.conf <<END
[DEFAULT]
bind_ip = 127.0.0.1
bind_port = $port
workers = 0
mount_check = false
[pipeline:main]
pipeline = $kind-server
[app:$kind-server]
use = egg:swift#$kind
END
    port=$((port + 1))
done
cat >$conf/proxy-server.conf <<END
[DEFAULT]
bind_port = 8443
workers = 0
cert_file = $PWD/server.pem
key_file = $PWD/server.key
[pipeline:main]
pipeline = catch_errors gatekeeper cache listing_formats s3api tempauth copy container-quotas slo dlo versioned_writes symlink proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
[filter:catch_errors]
use = egg:swift#catch_errors
[filter:gatekeeper]
use = egg:swift#gatekeeper
[filter:cache]
use = egg:swift#memcache
[filter:listing_formats]
use = egg:swift#listing_formats
[filter:s3api]
use = egg:swift#s3api
[filter:tempauth]
use = egg:swift#tempauth
user_${account}_${user} = $key .admin
[filter:copy]
use = egg:swift#copy
[filter:container-quotas]
use = egg:swift#container_quotas
[filter:slo]
use = egg:swift#slo
[filter:dlo]
use = egg:swift#dlo
[filter:versioned_writes]
use = egg:swift#versioned_writes
allow_versioned_writes = true
allow_object_versioning = true
[filter:symlink]
use = egg:swift#symlink
END
chown -R root:swift $conf "$PWD"
chmod -R g+rX "$PWD"

SYSTEMCTL_SKIP_SYSV=1 systemctl --quiet enable --now memcached swift-account swift-container swift-object swift-proxy
here=https://127.0.0.1:8443
for address in http://127.0.0.1:6200 http://127.0.0.1:6201 http://127.0.0.1:6202 $here/info; do # the proxy needs the other services
    curl -sk --retry 100 --retry-delay 1 --retry-connrefused --output /dev/null $address
done
headers=$(printf 'header = "X-Auth-User: %s:%s"\nheader = "X-Auth-Key: %s"\n' "$account" "$user" "$key" |
    curl -sfki --config - $here/auth/v1.0)
token=$(echo "$headers" | tr -d '\r' | sed -n 's/^X-Auth-Token: *//Ip')
curl -sfk -X PUT -H "X-Auth-Token: $token" "$here/v1/AUTH_$account/$bucket" >/dev/null
