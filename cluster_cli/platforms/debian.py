"""Debian's releases."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from cluster_cli.platforms.record import Apache, File, LabImage, Names, Platform

MARIADB_BACKUP, PYMYSQL, SOCAT, TIME_ZONES = "mariadb-backup", "python3-pymysql", "socat", "tzdata"
MARIADB = (MARIADB_BACKUP, "mariadb-client", "mariadb-server")
MYSQL = ("mysql-client", "mysql-server", PYMYSQL)
RSYSLOG = ("logrotate", "rsyslog", "rsyslog-relp")
AUTHORITIES, NFTABLES, NGINX, RESTIC = "ca-certificates", "nftables", "nginx-light", "restic"
E2FSPROGS, OPENSSL, SBD, XFSPROGS = "e2fsprogs", "openssl", "sbd", "xfsprogs"
IPTABLES, KEEPALIVED, KMOD = "iptables", "keepalived", "kmod"
BUSYBOX, CRYPTOGRAPHY = "busybox-static", "python3-cryptography"
ETCD_CLIENT, ETCD_SERVER = "etcd-client", "etcd-server"
CONTROLLER_PACKAGE = "openipmi"  # has ipmi_sim, which the control machine runs for a lab
SUDO, UPDATES = "sudo", "unattended-upgrades"

JAVA, KRB5_USER, PROCPS = "default-jre-headless", "krb5-user", "procps"
PACKAGES = {
    "alertmanager": ("prometheus-alertmanager",),
    "audit": RSYSLOG,
    "audit/kernel": ("auditd",),
    "backup/mariadb": (*MARIADB, PYMYSQL, RESTIC),
    "backup/mysql": (*MYSQL, RESTIC),
    "backup_source/mariadb": (MARIADB_BACKUP, PYMYSQL),
    "backup_source/mysql": (PYMYSQL,),
    "base": (SUDO,),
    "base/locales": ("locales",),
    "base/time_zones": (TIME_ZONES,),
    "blackbox_exporter": ("prometheus-blackbox-exporter",),
    "ceph": ("ceph-common",),
    "ceph/fuse": ("ceph-fuse",),
    "ceph/mds": ("ceph-mds",),
    "ceph/mgr": ("ceph-mgr",),
    "ceph/mon": ("ceph-mon",),
    "ceph/osd": ("ceph-osd",),
    "ceph/rgw": ("radosgw",),
    "certificates": (CRYPTOGRAPHY,),
    "certificates/acme": ("acme-tiny", AUTHORITIES, OPENSSL),
    "corosync": ("corosync",),
    "corosync/device": ("corosync-qdevice", OPENSSL),
    "distance": (IPTABLES,),
    "doorbell": (PYMYSQL,),
    "drbd": ("drbd-utils", KMOD),
    "drbd/ext4": (E2FSPROGS,),
    "drbd/xfs": (XFSPROGS,),
    "etcd": (ETCD_CLIENT, ETCD_SERVER),
    "fencing/agent": ("fence-agents-{}",),  # for each agent, with "-" in place of "_"
    "fencing/sbd": ("fence-agents-sbd", SBD),
    "firewall": (NFTABLES,),
    "galera": ("galera-4", *MARIADB, SOCAT, TIME_ZONES),
    "garbd": ("galera-arbitrator-4",),
    "glusterfs": ("glusterfs-server",),
    "grafana": ("grafana",),
    "hadoop": (JAVA, PROCPS),
    "hadoop/kerberos": (KRB5_USER, OPENSSL, "python3-gssapi"),
    "group_replication": (*MYSQL, TIME_ZONES),
    "haproxy": (AUTHORITIES, "haproxy", SOCAT),
    "hardening": ("libpam-passwdqc", UPDATES),  # passwdqc rejects weak passwords
    "hardening/apparmor": ("apparmor",),
    "ipsec": ("charon-systemd", KMOD, "libstrongswan-standard-plugins", "strongswan-swanctl"),
    "kdc": ("krb5-admin-server", "krb5-kdc", KRB5_USER),
    "keepalived": (KEEPALIVED,),
    "kubernetes": ("containerd", "containernetworking-plugins", CRYPTOGRAPHY, IPTABLES, KMOD, NFTABLES),
    "kubernetes/control_plane": (ETCD_CLIENT,),
    "kubernetes/lab_images": (BUSYBOX, "catatonit", ETCD_SERVER, IPTABLES, NFTABLES),
    "logs": RSYSLOG,
    "lvs": ("ipvsadm", KEEPALIVED, KMOD),
    "memcached": ("memcached",),
    "memcached/sasl": ("libsasl2-modules", "sasl2-bin"),
    "mounts/ext4": (E2FSPROGS,),
    "mounts/xfs": (XFSPROGS,),
    "mysqld_exporter": ("prometheus-mysqld-exporter",),
    "nfs_ganesha": ("nfs-ganesha", "nfs-ganesha-gluster"),
    "nginx": (AUTHORITIES, NGINX, "libnginx-mod-stream"),
    "node_exporter": ("prometheus-node-exporter",),
    "ntp": ("chrony",),
    "opensearch": (JAVA, NGINX),
    "opensearch/dashboards": ("opensearch-dashboards",),
    "pacemaker": (KMOD, "pacemaker", "pacemaker-cli-utils", "psmisc", "resource-agents"),
    "prometheus": ("prometheus",),
    "quorum_device": ("corosync-qnetd", OPENSSL),
    "redis": ("{}-sentinel", "{}-server", "{}-tools"),  # for the engines redis and valkey
    "redis/exporter": ("prometheus-redis-exporter",),
    "redis/server": ("{}-server",),
    "replication/mariadb": (*MARIADB, PYMYSQL, SOCAT, TIME_ZONES),
    "replication/mysql": (*MYSQL, TIME_ZONES),
    "san": (KMOD, "multipath-tools", "open-iscsi"),
    "san_target": (KMOD, "python3-rtslib-fb"),
    "selinux": ("policycoreutils-python-utils",),
    "share_mounts": ("glusterfs-client", PROCPS),
    "sites": (PYMYSQL,),
    "sites/files": ("rsync", SOCAT),
    "slurm": ("munge", PROCPS, "slurm-client"),
    "slurm/mpi": ("openmpi-bin",),
    "slurm_compute": ("hpcc", "libopenblas0-serial", "netpipe-openmpi", "slurmd"),
    "slurm_compute/nvidia": ("libcuda1", "linux-headers-amd64", "nvidia-kernel-dkms", "nvidia-smi"),
    "slurm_controller": (MARIADB[1], "slurm-wlm-mysql-plugin", "slurmctld", "slurmdbd"),
    "slurm_controller/rest": ("slurm-wlm-jwt-plugin", "slurmrestd", "stunnel4"),
    "spark": (JAVA, OPENSSL, PROCPS),
    "ssh_trust": ("openssh-client",),  # on Debian 13, installing the server does not install the client
    "standby": (*MARIADB, PYMYSQL, TIME_ZONES),
    "web/apache": ("apache2",),
    "web/nginx": (NGINX,),
    "web/php": ("php-{}",),  # for fpm, and for each extension
    "zabbix_agent": ("zabbix-agent2",),
    "zabbix_server": (MARIADB[1], NGINX, "php-fpm", "php-mysql", "zabbix-frontend-php", "zabbix-server-mysql"),
    "zookeeper": ("zookeeper",),
}
# The beginnings of the entries that need Debian 13.
NOT_IN_12 = ("ceph", "kubernetes", "opensearch", "slurm", "spark", "zabbix_server")
MYSQL_USERS = ("backup/mysql", "group_replication", "replication/mysql")  # the entries with MySQL's server
APACHE = Apache(
    program=PACKAGES["web/apache"][0],
    user="www-data",
    config="/etc/apache2/apache2.conf",
    check=("apache2ctl", "-t"),
    runtime_folder="/run",
    pid_file="/var/run/apache2/apache2.pid",
    module_folder="/usr/lib/apache2/modules",
)
NAMES = Names(
    admin_group="sudo",
    nginx_user="www-data",
    chrony_group="_chrony",
    ssh_unit="ssh",
    chrony_unit="chrony",
    garbd_unit="garb",
    updates_unit="apt-daily-upgrade",
    options_folder="/etc/default",
    locale_file="/etc/default/locale",
    ca_bundle="/etc/ssl/certs/ca-certificates.crt",
    chrony_config="/etc/chrony/chrony.conf",
    chrony_options="/etc/default/chrony",
    chrony_keys="/etc/chrony/cluster.keys",
    galera_library="/usr/lib/galera/libgalera_smm.so",
    mariadb_config="/etc/mysql/mariadb.cnf",
    mariadb_after_start=(),
    mysql_config="/etc/mysql/my.cnf",
    mysql_has_apparmor=True,
    mysql_other_units=(),
    mysqld_exporter_process="prometheus-mysq",
    apache=APACHE,
    nginx_modules="/etc/nginx/modules-enabled/*.conf",
    nginx_directives=(),
    php_fpm="/usr/sbin/php-fpm[0-9]*",
    php_settings=("/etc/php",),
    php_user=APACHE.user,
    keepalived_scripts="/usr/local/lib/keepalived",
    package_database="/var/lib/dpkg/status",
    package_log="/var/log/dpkg.log",
    updates_config="/etc/apt/apt.conf.d/52cluster-updates",
    updates_check="apt-config -c %s dump",
)
IMAGE = LabImage(
    packages=(
        *(AUTHORITIES, "dbus", "iproute2", "iputils-ping", "netbase", NFTABLES, "openssh-server", PROCPS),
        *("python3", "python3-apt", SUDO, "systemd-sysv", UPDATES),
    )
)
GUEST_PACKAGES = (
    *("linux-image-amd64", BUSYBOX, E2FSPROGS, KMOD, "qemu-guest-agent", "qemu-system-x86", "udev"),
    "user-mode-linux",
)

HEADER = (
    "# Written by cluster. Changes made here are lost: change `system.repositories` in the topology and run "
    "`cluster up`.\n"
)
# Succeeds if the index of a repository can be downloaded and has a valid signature.
REPOSITORY_CHECK = (
    "apt-get update -q --error-on=any -o Dir::Etc::SourceList=%s -o Dir::Etc::SourceParts=- "
    "-o APT::Get::List-Cleanup=0 -o Acquire::Retries=1 -o Acquire::http::Timeout=20 -o Acquire::https::Timeout=20"
)


def repository_files(repository: Mapping[str, Any], key: str) -> tuple[list[File], list[File]]:
    """Return the key and the preferences of a repository, and then its source.

    The preferences limit the repository to the packages that the topology lists for it.
    """
    name, packages = f"cluster-{repository['name']}", " ".join(repository.get("packages") or ())
    key_file, components = f"/etc/apt/keyrings/{name}.asc", " ".join(repository.get("components") or ())
    pin = f'Pin: origin "{repository.get("origin")}"\nPin-Priority:'
    preferences = f"{HEADER}Package: *\n{pin} 100\n\nPackage: {packages}\n{pin} {repository.get('priority')}\n"
    source = f"{HEADER}Types: deb\nURIs: {repository.get('uri')}\nSuites: {repository.get('suite')}\n"
    source += (f"Components: {components}\n" if components else "") + f"Signed-By: {key_file}\n"
    state = "present" if packages else "absent"
    return [
        {"path": key_file, "content": key},
        {"path": f"/etc/apt/preferences.d/{name}.pref", "content": preferences, "state": state},
    ], [{"path": f"/etc/apt/sources.list.d/{name}.sources", "content": source, "validate": REPOSITORY_CHECK}]


DEBIAN_13 = Platform(
    release="trixie",
    title="Debian 13",
    os_id="debian",
    version_id="13",
    family="debian",
    is_tested=True,
    has_been_run=True,
    upgrades_in_place=True,
    packages=PACKAGES,
    lacks=frozenset(),
    versions={"MariaDB": "11.8", "HAProxy": "3.0", "keepalived": "2.3", "nginx": "1.26", "Prometheus": "2.53"},
    names=NAMES,
    image=replace(IMAGE, with_mariadb=True, guest_packages=GUEST_PACKAGES),
    install_command="apt-get install",
    index_command="apt-get update",
    has_suites=True,
    repository_files=repository_files,
)
DEBIAN_12 = replace(
    DEBIAN_13,
    release="bookworm",
    title="Debian 12",
    version_id="12",
    packages={
        **{name: packages for name, packages in PACKAGES.items() if not name.startswith(NOT_IN_12)},
        "fencing/agent": ("fence-agents",),
        "fencing/agent:ipmilan": ("fence-agents", "ipmitool"),
        "fencing/sbd": ("fence-agents", SBD),
    },
    lacks=frozenset({"redis:valkey", "redis/server:valkey"}),
    versions={"MariaDB": "10.11", "HAProxy": "2.6", "keepalived": "2.2", "nginx": "1.22", "Prometheus": "2.42"},
    image=replace(IMAGE, guest_packages=GUEST_PACKAGES),
)
DEBIAN_UNSTABLE = replace(
    DEBIAN_13,
    release="sid",
    title="Debian unstable",
    version_id="",
    is_tested=False,
    versions={},
    image=replace(IMAGE, needs_cgroup_v2=True, volumes=("/var/lib/mysql",)),  # MySQL's clone plugin renames it
)
