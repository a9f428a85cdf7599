"""Install the packages of all roles in the node image, so that the labs of a test run do not install them again.

The package list is computed from the packages that the roles declare for the molecule scenarios. If a role fails
to declare a package that it needs, the image therefore lacks that package too.

The program prints the name of the extended image. Labs use that image only if CLUSTER_TEST_IMAGE names it:

    export CLUSTER_TEST_IMAGE=$(python -m tests.node_image)
"""

import hashlib
import os
import shlex
import sys
import tempfile
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.providers.containers import host
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE, ensure_image, make_recipe
from cluster_cli.providers.containers.recipe import DEFAULT_SUITE
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT

TEST_PACKAGES = ("locales", "pebble")  # packages that several nodes of one test would otherwise install
# The dependencies that no role uses: the desktop libraries and the servlet engine of ZooKeeper, and the
# scripts of Prometheus's web pages. An empty package provides them.
OMITTED_PACKAGES = (
    *("default-jre", "libjetty9-extra-java", "fonts-glyphicons-halflings", "libjs-bootstrap4"),
    *("libjs-eonasdan-bootstrap-datetimepicker", "libjs-jquery-hotkeys", "libjs-moment", "libjs-moment-timezone"),
    *("libjs-popper.js", "libjs-rickshaw"),
)
# Large files that no role uses. The time that podman needs to store a layer grows with its size.
OMITTED_FILES = (
    *("/usr/bin/aria_*", "/usr/bin/myisam*", "/usr/bin/innochecksum", "/usr/bin/perror", "/usr/bin/replace"),
    *(f"/usr/bin/mariadb-{tool}" for tool in ("conv", "import", "plugin", "show", "slap", "waitpid")),
    *("/usr/bin/resolve_stack_dump", "/usr/lib/jvm/*/lib/ct.sym", "/usr/lib/jvm/*/classes_nocoops.jsa"),
)
# The name prefixes of the systemd units for hardware, consoles, disks and SysV init, and of unused templates.
UNUSED_UNITS = (
    "initrd|modprobe@|kmod-|proc-sys-fs-|dev-hugepages|sys-kernel-|(crypt|verity|integrity)setup|e2scrub|"
    "systemd-(pcr|fsck|binfmt|firstboot|initctl|pstore|random-seed|repart|sysext|update-utmp|modules-load)|"
    "systemd-(hibernate|boot-check|tpm2|bsod|battery|confext)|(console-|container-|serial-)?getty|autovt|"
    "debug-shell|cryptdisks|hwclock|runlevel|rcS?[.]|x11-common|"
    "apache-htcacheclean@|apache2@|chrony-dnssrv@|redis-(server|sentinel)@"
)
# This script removes UNUSED_UNITS, and masks the generators that look for hardware or for options of the kernel.
# They slow down each daemon-reload. systemd also reads all links to units for each unit whose state it reports.
TRIM_SYSTEMD = f"""units='/lib/systemd/system /etc/systemd/system'
find $units -regextype egrep -regex '.*/({UNUSED_UNITS})[^/]*' -not -type d -delete
find $units -name '*.wants' -empty -delete
mkdir -p /etc/systemd/system-generators
for name in debug getty gpt-auto hibernate-resume rc-local run system-update tpm2; do
  ln -sf /dev/null /etc/systemd/system-generators/systemd-$name-generator
done
"""
# This script installs the packages in the image. The reasons for its other steps:
# - Stubs replace the programs with which packages enable and start their services, because roles do that.
# - overlayfs cannot rename directories that come from the image. So each node makes its own copy of the new
#   directories in /var/lib at its first boot.
# - logind and the remaining generators are masked, because they slow down each daemon-reload, and no role needs
#   them. The node images of other Debian releases are not extended, and keep them.
# - MariaDB's initial redo log is small, to make the image smaller.
# - gsyncd is removed, because no role uses it, and glusterd would otherwise run it many times at each start.
# - OpenSSL's directory of CAs is empty, because haproxy loads it at each start and for each check, although no
#   role needs that. Other programs find the same CAs in the file cert.pem.
# - Java's optimizing compiler is disabled, because it does not pay off in a short test.
# - A wrapper makes restic commands faster. `restic init` measures the machine's speed, and chooses a key
#   derivation that takes half a second. Each later command repeats the derivation. The wrapper pauses
#   `restic init` for most of its run time, so the machine seems slow and restic chooses a cheaper derivation.
INSTALL = r"""set -eu
export DEBIAN_FRONTEND=noninteractive
folders() { find /var/lib -mindepth 1 -maxdepth 2 -type d | grep -Ev '/(apt|dpkg|systemd)/' | sort; }
folders >/tmp/folders
mkdir /tmp/stubs
for program in deb-systemd-helper deb-systemd-invoke invoke-rc.d update-rc.d; do
  ln -s /bin/true /tmp/stubs/$program
done
printf 'path-exclude=%s\n' OMITTED_FILES >/etc/dpkg/dpkg.cfg.d/91-tests
mkdir -p /tmp/omitted/DEBIAN /etc/mysql/conf.d
printf '%s\n' 'Package: omitted-packages' 'Version: 1' 'Architecture: all' 'Maintainer: test <test@localhost>' \
  'Provides: OMITTED_PACKAGES' 'Depends: default-jre-headless' 'Description: test' >/tmp/omitted/DEBIAN/control
dpkg-deb --build /tmp/omitted /tmp/omitted.deb
printf '[mariadbd]\ninnodb_log_file_size = 4M\n' >/etc/mysql/conf.d/small.cnf
add() {
  apt-get install --yes --no-install-recommends -o DPkg::Path="/tmp/stubs:$PATH" -o Dir::Cache::pkgcache= \
    /tmp/omitted.deb NEEDED_PACKAGES
}
add || { apt-get update && add; }
rm -f /etc/mysql/conf.d/small.cnf /var/cache/apt/archives/*.deb
systemctl mask systemd-logind.service
for generator in systemd-sysv systemd-fstab rpc-pipefs; do
  ln -s /dev/null /etc/systemd/system-generators/$generator-generator
done
rm -f /usr/lib/*/glusterfs/gsyncd
rm /usr/lib/ssl/certs && mkdir /usr/lib/ssl/certs
mkdir -p /etc/systemd/system.conf.d
printf '[Manager]\nDefaultEnvironment=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1\n' \
  >/etc/systemd/system.conf.d/java.conf
data=/usr/share/node-data
mkdir $data
folders | comm -13 /tmp/folders - | while read -r folder; do
  [ -d "$folder" ] || continue # it was in another one
  mkdir -p "$data${folder%/*}"
  mv "$folder" "$data$folder"
  echo "[ -e $folder ] || cp -a --sparse=always $data$folder $folder"
done >$data/copy
cat >/etc/systemd/system/node-data.service <<END
[Unit]
DefaultDependencies=no
After=local-fs.target
Before=sysinit.target systemd-tmpfiles-setup.service

[Service]
Type=oneshot
ExecStart=/bin/sh $data/copy
ExecStartPost=/bin/systemctl disable --no-reload node-data.service

[Install]
WantedBy=sysinit.target
END
systemctl enable node-data.service
install /dev/stdin /usr/local/bin/restic <<'END'
#!/bin/sh
case " $* " in *" init "*) ;; *) exec /usr/bin/restic "$@" ;; esac
/usr/bin/restic "$@" &
while kill -STOP $!; do sleep 0.09; kill -CONT $!; sleep 0.01; done 2>/dev/null
wait $!
END
rm -rf /tmp/* /var/tmp/*
"""


def scenario_packages() -> list[str]:
    """Return the packages of all scenario nodes that have the default Debian release."""
    workspaces = [Workspace.open(path) for path in sorted((ROOT / "molecule").glob("*/topology.yml"))]
    return sorted(
        {
            package
            for workspace in workspaces
            for node in workspace.render().hosts
            if workspace.topology.release_of(node.name) == DEFAULT_SUITE
            for package in node.vars["base_packages"]
        }
    )


def install_script() -> str:
    """Return the script that builds the layer of the extended image."""
    script = INSTALL.replace("NEEDED_PACKAGES", " ".join([*scenario_packages(), *TEST_PACKAGES]))
    script = script.replace("OMITTED_PACKAGES", ", ".join(OMITTED_PACKAGES))
    return script.replace("OMITTED_FILES", shlex.join(OMITTED_FILES)) + TRIM_SYSTEMD


def build_layer(engine: Engine, name: str, script: str) -> str:
    """Add a layer to an image, unless an earlier run has done so. Return the name of the new image."""
    extended = f"{name}-{hashlib.sha256(script.encode()).hexdigest()[:12]}"
    if engine.has_image(extended):
        return extended
    with tempfile.TemporaryDirectory(dir=cache_dir()) as folder:
        (Path(folder) / "install").write_text(script)
        lines = (f"FROM {name}", "COPY install /run/install", "RUN sh /run/install")
        (Path(folder) / "Containerfile").write_text("\n".join(lines) + "\n")
        limits = [f"--ulimit={key}={limit}:{limit}" for key, limit in host.ulimits().items()]
        isolation = ["--isolation=chroot"] if engine.name == "podman" else []  # uses less CPU than runc
        args = [*isolation, "--network=host", "--tag", extended, "--file", f"{folder}/Containerfile", folder]
        engine.run("build", *limits, *args, timeout=900)
    return extended


def main() -> None:
    """Build the extended image, and print its name. If that fails, print only the reason, to standard error."""
    os.environ.pop(TEST_IMAGE_VARIABLE, None)  # build on the standard image
    try:
        engine = Engine.detect("podman")
        standard = ensure_image(engine, make_recipe(), lambda text: print(text, file=sys.stderr))
        print(build_layer(engine, standard, install_script()))
    except ClusterError as error:
        print(f"the tests use the standard node image, and take longer: {error}", file=sys.stderr)


if __name__ == "__main__":
    main()
