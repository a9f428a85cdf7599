"""Ubuntu's releases with long-term support. Their packages have Debian's names and layout."""

from dataclasses import replace

from cluster_cli.platforms.debian import DEBIAN_12, DEBIAN_13, IMAGE, MYSQL_USERS, PACKAGES
from cluster_cli.platforms.record import drop_in, written

# From release 26.04 on, AppArmor confines MariaDB.
MARIADB_RULES = written(
    "/etc/apparmor.d/local/mariadbd",
    """
/etc/cluster/certificates/** r,
/var/lib/cluster-{backup,standby}/** rwk,
/var/lib/mysql{.,-}*/{,**} rwk,
""",
)
# Unlike ExecStartPre=, this runs before the package's commands, and the roles do not reset it.
LOAD_RULES = "ExecCondition=-+/usr/sbin/apparmor_parser --replace /etc/apparmor.d/mariadbd"
APPARMOR_FILES = {
    "backup/mariadb": (
        MARIADB_RULES,
        *(drop_in(unit, LOAD_RULES) for unit in ("cluster-backup@", "cluster-backup-scratch@")),
    ),
    # The profile runs Galera's copying scripts in another profile, which the unit's NoNewPrivileges= forbids.
    "galera": (MARIADB_RULES, drop_in("mariadb", f"{LOAD_RULES}\nAppArmorProfile=-unconfined")),
    "replication/mariadb": (MARIADB_RULES, drop_in("mariadb", LOAD_RULES)),
    "standby": (MARIADB_RULES, drop_in("mariadb@", LOAD_RULES)),
}
NAMES = replace(
    DEBIAN_13.names,
    # Ubuntu Pro's security updates, and the unchanging release, from which an update may need a new dependency.
    updates_origins=(
        "origin=UbuntuESM,archive=${distro_codename}-infra-security",
        "origin=UbuntuESMApps,archive=${distro_codename}-apps-security",
        "origin=Ubuntu,archive=${distro_codename}",
    ),
    # Otherwise needrestart restarts services after every package, including those that carry the network.
    updates_environment=("NEEDRESTART_SUSPEND=1",),
    audit_unit="cluster-audit",  # the system's rsyslog runs as `syslog`, which cannot read the node's key
    rsyslog_launcher="/usr/local/sbin/cluster-rsyslogd",
    rsyslog_profile="/etc/apparmor.d/cluster-rsyslogd",
    crash_reporter="apport",
)
# The package with the kernel modules of the first two depends on the flavour of the kernel.
UNSUPPORTED = ("drbd", "san_target", "zabbix")
UBUNTU_24 = replace(
    DEBIAN_13,
    release="noble",
    title="Ubuntu 24.04",
    os_id="ubuntu",
    version_id="24.04",
    is_tested=False,
    has_been_run=False,
    upgrades_in_place=False,
    packages={
        **{name: packages for name, packages in DEBIAN_12.packages.items() if not name.startswith(UNSUPPORTED)},
        "pacemaker": (*PACKAGES["pacemaker"][:-1], "resource-agents-extra"),
    },
    lacks=frozenset({*MYSQL_USERS, "redis:valkey", "redis/server:valkey"}),
    lacking_software=dict.fromkeys(MYSQL_USERS, "MySQL 8.4 or later, only 8.0"),
    versions={"MariaDB": "10.11", "HAProxy": "2.8", "keepalived": "2.2", "nginx": "1.24"},
    names=NAMES,
    image=replace(IMAGE, needs_base=True),
)
UBUNTU_26 = replace(
    UBUNTU_24,
    release="resolute",
    title="Ubuntu 26.04",
    version_id="26.04",
    names=replace(NAMES, gnu_install="gnuinstall"),
    lacks=frozenset(),
    extra_files=APPARMOR_FILES,
    versions={"MariaDB": "11.8", "HAProxy": "3.2", "nginx": "1.28"},
    image=replace(IMAGE, needs_base=True, needs_cgroup_v2=True, volumes=("/var/lib/mysql",)),
)
