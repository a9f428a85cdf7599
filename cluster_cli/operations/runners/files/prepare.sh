# Install the packages of a runner, and print its public key.
# The arguments are the name of the cluster, the packages, and the checksum of a bundle, which may be empty.
set -eu
umask 022
fail() { echo "$2" >&2; exit "$1"; }

. /etc/os-release
[ "$ID" = debian ] && [ "${VERSION_ID:-13}" -ge 13 ] || fail 2 "it runs $PRETTY_NAME, but a runner needs Debian 13"
owner=$(cat /etc/cluster-runner/cluster 2>/dev/null || echo "$1")
[ "$owner" = "$1" ] || fail 2 "it is a runner of the cluster $owner"
! systemctl --quiet is-active receptor.service || fail 2 "it already runs a Receptor that was set up in another way"

# Debian's package starts Receptor with a configuration that accepts unsigned work as root, from anybody.
# So its unit is masked, and gets a configuration without a listener, before the package is installed.
systemctl --quiet mask receptor.service
mkdir -p /etc/receptor /etc/cluster-runner
echo "$1" > /etc/cluster-runner/cluster
printf -- '# Unused: see cluster-runner.service\n- local-only:\n' > /etc/receptor/receptor.conf

packages=$2
if [ "$(dpkg-query -Wf '${db:Status-Status}\n' $packages 2>&1 | sort -u)" != installed ]; then
  export DEBIAN_FRONTEND=noninteractive
  apt="apt-get -qqy --no-install-recommends -o DPkg::Lock::Timeout=120 -o Dpkg::Options::=--force-confold"
  if [ -n "$3" ]; then
    work=$(mktemp -d /var/tmp/cluster-runner.XXXXXX)
    trap 'rm -rf "$work"' EXIT
    chmod 755 "$work"
    mkdir -p "$work/lists/partial"
    tar -xf "/opt/cluster-runner/software/$3" -C "$work" --strip-components=2 cluster-bundle/packages/trixie
    echo "deb [trusted=yes] file:$work/trixie ./" >"$work/sources.list"
    apt="$apt -o Dir::Etc::SourceList=$work/sources.list -o Dir::Etc::SourceParts=- -o Dir::State::Lists=$work/lists"
    $apt update >&2
  fi
  $apt install $packages >&2 </dev/null || { $apt update >&2 && $apt install $packages >&2 </dev/null; }
fi
getent passwd cluster-runner >/dev/null ||
  useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin cluster-runner

key=/etc/cluster-runner/runner.key
if [ ! -s $key ]; then
  (umask 027 && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 > $key.new)
  chgrp cluster-runner $key.new
  mv $key.new $key
fi
openssl pkey -in $key -pubout
