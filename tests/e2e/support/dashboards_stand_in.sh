#!/bin/sh
# Make a signed repository in /srv/packages with a stand-in for OpenSearch Dashboards, and print its key.
# The stand-in has the package's unit and paths, and answers at the address in its configuration.
set -e
exec 3>&1 >&2
export DEBIAN_FRONTEND=noninteractive GNUPGHOME=/root/sign
apt-get install -yq --no-install-recommends apt-utils gnupg
install -d -m 0700 "$GNUPGHOME"
umask 022
cd "$(mktemp -d)"
chmod 755 .
mkdir -p DEBIAN etc/opensearch-dashboards usr/lib/systemd/system /srv/packages
home=usr/share/opensearch-dashboards
mkdir -p $home/plugins/securityDashboards $home/api
echo green > $home/api/status
echo 'server.host: 0.0.0.0' > etc/opensearch-dashboards/opensearch_dashboards.yml
cat > $home/start <<'END'
value() { sed -n "s/^server.$1: //p" /etc/opensearch-dashboards/opensearch_dashboards.yml; }
test ! -e plugins/securityDashboards && exec python3 -m http.server -b "$(value host)" "$(value port)"
END
cat > usr/lib/systemd/system/opensearch-dashboards.service <<END
[Service]
WorkingDirectory=/$home
ExecStart=/bin/sh start
[Install]
WantedBy=multi-user.target
END
cat > DEBIAN/control <<'END'
Package: opensearch-dashboards
Version: 3.5.0
Architecture: all
Maintainer: e2e <e2e@example.com>
Description: stand-in
END
dpkg-deb --build . /srv/packages
cd /srv/packages
apt-ftparchive packages . > Packages
apt-ftparchive release . > /tmp/Release
gpg -K e2e@example.com || gpg --batch --quiet --passphrase '' --quick-gen-key e2e@example.com ed25519 sign never
gpg --batch --yes --clearsign -o InRelease /tmp/Release
gpg --armor --export >&3
