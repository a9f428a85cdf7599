# Store standard input as the software with the checksum $2.
set -eu
umask 022
cd /opt/cluster-runner/software
cat >partial
echo "$2  partial" | sha256sum --check --quiet >&2
mv partial "$2"
