"""The RHEL family (Enterprise Linux): Rocky Linux, AlmaLinux, CentOS Stream and RHEL itself."""

from dataclasses import replace

from cluster_cli.platforms.debian import DEBIAN_13
from cluster_cli.platforms.dnf_repositories import repository_files
from cluster_cli.platforms.el_servers import EXTRA_FILES, LINK_SOCKET
from cluster_cli.platforms.record import Apache, LabImage

MARIADB_BACKUP, PYMYSQL, SOCAT, TIME_ZONES = "mariadb-backup", "python3-PyMySQL", "socat", "tzdata"
MARIADB = ("mariadb", MARIADB_BACKUP, "mariadb-server", "mariadb-server-utils")
RSYSLOG = ("logrotate", "rsyslog", "rsyslog-relp")
AUTHORITIES, GALERA, NFTABLES, NGINX, SUDO = "ca-certificates", "galera", "nftables", "nginx", "sudo"
RESTIC = "restic"  # from EPEL


def with_mysql(*mysql: str) -> dict[str, tuple[str, ...]]:
    """Return the entries that contain MySQL's client and server, whose names depend on the release."""
    return {
        "backup/mysql": (*mysql, PYMYSQL, RESTIC),
        "group_replication": (*mysql, PYMYSQL, TIME_ZONES),
        "replication/mysql": (*mysql, PYMYSQL, TIME_ZONES),
    }


# A service whose role has no entry is not supported on these systems.
PACKAGES = {
    **with_mysql("mysql", "mysql-server"),
    "audit": RSYSLOG,
    "audit/kernel": ("audit",),
    "backup/mariadb": (*MARIADB, PYMYSQL, RESTIC),
    "backup_source/mariadb": (MARIADB_BACKUP, PYMYSQL),
    "backup_source/mysql": (PYMYSQL,),
    "base": ("hostname", SUDO),
    "base/locales": ("glibc-all-langpacks",),
    "base/time_zones": (TIME_ZONES,),
    "certificates": ("python3-cryptography",),
    "certificates/acme": ("acme-tiny", "openssl"),  # acme-tiny is from EPEL
    "distance": ("iptables-nft",),
    "doorbell": (PYMYSQL,),
    "firewall": (NFTABLES,),
    "galera": (GALERA, *MARIADB, "mariadb-server-galera", SOCAT, TIME_ZONES),
    "garbd": (GALERA,),
    "grafana": ("grafana",),
    "haproxy": (AUTHORITIES, "haproxy", SOCAT),
    "hardening": ("dnf-automatic", "libpwquality"),
    "hardening/apparmor": (),
    "keepalived": ("keepalived",),
    "logs": RSYSLOG,
    "mounts/ext4": ("e2fsprogs",),
    "mounts/xfs": ("xfsprogs",),
    "mysqld_exporter": ("mysqld_exporter",),
    "nginx": (AUTHORITIES, NGINX, "nginx-mod-stream"),
    "node_exporter": ("node-exporter",),  # from EPEL
    "ntp": ("chrony",),
    "replication/mariadb": (*MARIADB, PYMYSQL, SOCAT, TIME_ZONES),
    "selinux": ("policycoreutils-python-utils",),
    "sites": (PYMYSQL,),
    "sites/files": ("rsync", SOCAT),
    "ssh_trust": ("openssh-clients",),
    "standby": (*MARIADB, PYMYSQL, TIME_ZONES),
    "web/apache": ("httpd", "mod_http2", "mod_ssl"),
    "web/nginx": (NGINX,),
    "web/php": ("php-{}",),
    # The extensions that Debian packages under other names.
    **{f"web/php:{name}": ("php-common",) for name in ("bz2", "curl")},
    **{f"web/php:{name}": (f"php-pecl-{name}",) for name in ("apcu", "zip")},
    "web/php:fpm": ("php-fpm", "php-process"),  # with the extension posix, as on Debian
    "web/php:mysql": ("php-mysqlnd",),
    "web/php:sqlite3": ("php-pdo",),
}
APACHE = Apache(
    program="httpd",
    user="apache",
    config="/etc/httpd/conf/httpd.conf",
    check=("httpd", "-t"),
    runtime_folder="/run/httpd",
    pid_file="/run/httpd/httpd.pid",
    module_folder="/usr/lib64/httpd/modules",
    modules=("unixd", "systemd", "log_config", "logio"),
)
NAMES = replace(
    DEBIAN_13.names,
    admin_group="wheel",
    nginx_user="nginx",
    chrony_group="chrony",
    ssh_unit="sshd",
    chrony_unit="chronyd",
    garbd_unit="garbd",
    updates_unit="dnf-automatic",
    options_folder="/etc/sysconfig",
    locale_file="/etc/locale.conf",
    ca_bundle="/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    chrony_config="/etc/chrony.conf",
    chrony_options="/etc/sysconfig/chronyd",
    chrony_keys="/etc/chrony.keys.cluster",  # SELinux labels /etc/chrony.keys* as keys
    chrony_variable="OPTIONS",
    chrony_filter=2,
    audit_unit="cluster-audit",  # the system's rsyslog reads the journal with a rate limit
    rsyslog_launcher="/usr/local/sbin/cluster-rsyslogd",
    log_capability="CAP_DAC_OVERRIDE",  # rsyslogd drops the narrower CAP_DAC_READ_SEARCH
    home_mode="0700",
    password_hash="SHA512",
    password_module="pam_pwquality.so",
    password_stack="/etc/pam.d/system-auth",
    password_rules="/etc/security/pwquality.conf.d/10-cluster.conf",
    umask_stack="/etc/pam.d/postlogin",
    umask_arguments=" silent",
    galera_library="/usr/lib64/galera/libgalera_smm.so",
    mariadb_config="/etc/my.cnf",
    mariadb_after_start=(LINK_SOCKET,),
    mysql_config="/etc/my.cnf",
    mysql_has_apparmor=False,
    mysql_other_units=("mysqld",),
    mysqld_exporter_process="mysqld_exporter",
    apache=APACHE,
    nginx_modules="/usr/share/nginx/modules/*.conf",
    nginx_directives=("types_hash_max_size 4096",),  # its list of media types is long
    php_fpm="/usr/sbin/php-fpm",
    php_settings=("/etc/php.ini", "/etc/php.d"),
    php_user=APACHE.user,
    keepalived_scripts="/usr/libexec/keepalived",  # SELinux lets keepalived run only these scripts unconfined
    package_database="/var/lib/rpm/rpmdb.sqlite",
    package_log="/var/log/dnf.rpm.log",
    network_service="NetworkManager",
    hosts_template="/etc/cloud/templates/hosts.redhat.tmpl",
    updates_config="/etc/dnf/automatic.conf",
    updates_check="python3 -c 'import configparser, sys; configparser.ConfigParser().read(sys.argv[1])' %s",
)
IMAGE = LabImage(
    packages=(
        *(AUTHORITIES, "dbus-broker", "iproute", "iputils", NFTABLES, "openssh-server", "procps-ng", "python3"),
        *(SUDO, "systemd"),
    ),
    needs_base=True,
)
EPEL = {"epel": ("acme-tiny", "node-exporter", RESTIC)}
# The default versions of release 9 are MariaDB 10.5 and MySQL 8.0.
STREAMS_9 = {
    "mariadb:10.11": (GALERA, "mariadb", MARIADB_BACKUP, "mariadb-common", "mariadb-server*"),
    "mysql:8.4": ("mysql", "mysql-common", "mysql-server"),
}
PYTHON_9 = "python3.12"  # the system's own is 3.9


def for_python(python: str) -> dict[str, tuple[str, ...]]:
    """Return all entries, with the libraries of an additional Python in place of those of the system's Python."""
    return {
        neutral_name: tuple(name.replace("python3-", f"{python}-") for name in names)
        for neutral_name, names in PACKAGES.items()
    }


EL_9 = replace(
    DEBIAN_13,
    release="el9",
    title="Enterprise Linux 9",
    os_id="rocky",
    other_ids=("almalinux", "centos", "rhel"),
    version_id="9",
    family="rhel",
    has_selinux=True,
    is_tested=False,
    has_been_run=False,
    upgrades_in_place=False,
    packages=for_python(PYTHON_9),
    sources={**EPEL, **STREAMS_9},
    python=PYTHON_9,
    lacks=frozenset({"mysqld_exporter"}),
    extra_files=EXTRA_FILES,
    versions={"MariaDB": "10.11", "HAProxy": "2.8", "keepalived": "2.2", "nginx": "1.20"},
    names=NAMES,
    image=IMAGE,
    install_command="dnf install",
    package_pattern=r"[\w+.-]+",
    index_command="dnf makecache --refresh",
    has_suites=False,
    repository_files=repository_files,
)
EL_10 = replace(
    EL_9,
    release="el10",
    title="Enterprise Linux 10",
    version_id="10",
    sources=EPEL,
    python="",
    packages={**PACKAGES, **with_mysql("mysql8.4", "mysql8.4-server"), "audit/kernel": ("audit", "audit-rules")},
    versions={"MariaDB": "10.11", "HAProxy": "3.0", "keepalived": "2.2", "nginx": "1.26"},
    names=replace(NAMES, package_database="/usr/lib/sysimage/rpm/rpmdb.sqlite", password_hash="YESCRYPT"),
    image=replace(IMAGE, needs_cgroup_v2=True),
)
